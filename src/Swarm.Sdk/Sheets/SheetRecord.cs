namespace Swarm.Sdk.Sheets;

/// <summary>One record of a sheet, which can span several lines.</summary>
/// <param name="Line">The line on which it begins, from 1.</param>
/// <param name="Cells">Its values, without quotes and surrounding blanks.</param>
/// <param name="Text">The record as it stands in the file, without its line break.</param>
internal sealed record SheetRecord(int Line, string[] Cells, string Text);
