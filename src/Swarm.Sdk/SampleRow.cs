using Swarm.Sdk.Sheets;

namespace Swarm.Sdk;

/// <summary>One row of a <see cref="SampleSheet"/>.</summary>
public sealed class SampleRow
{
    private readonly SampleSheet _sheet;
    private readonly SheetRecord _record;

    internal SampleRow(SampleSheet sheet, SheetRecord record) => (_sheet, _record) = (sheet, record);

    /// <summary>The line of the file on which it begins, from 1.</summary>
    public int Line => _record.Line;

    /// <summary>All cells, also those of columns without a name.</summary>
    internal IReadOnlyList<string> Cells => _record.Cells;

    /// <summary>
    /// The text of a cell, without surrounding spaces. Case is ignored unless it tells columns apart.
    /// </summary>
    /// <exception cref="SwarmException">There is no such column, or several that differ.</exception>
    public string this[string column] => _record.Cells[_sheet.IndexOf(column)];

    /// <summary>The text of a cell with its surrounding spaces, and in a TSV file with its quotes.</summary>
    /// <exception cref="SwarmException">There is no such column, or several that differ.</exception>
    public string Verbatim(string column) => _sheet.Table.Dialect.Verbatim(_record, _sheet.IndexOf(column));

    /// <summary>The text of a cell, quoted as one word for a shell. A step quotes its values by itself.</summary>
    /// <exception cref="SwarmException">There is no such column.</exception>
    public string Quoted(string column) => ShellWords.Quote(this[column]);

    /// <summary>The file that a cell names. A relative path starts at the sheet's folder.</summary>
    /// <exception cref="SwarmException">There is no such column, or the cell is empty.</exception>
    public UserFile File(string column) => this[column] is { Length: > 0 } path
        ? new UserFile(path, _sheet.Folder)
        : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"The sample sheet '{Printable.Of(_sheet.FileName)}' has no file in the column "
            + $"'{Printable.Of(column, 60)}' of line {Line}. Add its path, or remove the line.");

    /// <summary>An error to throw for a row that a pipeline cannot use. It is reported without a stack trace.</summary>
    /// <param name="problem">What is wrong, or what to write instead.</param>
    public SwarmException Error(string problem) => new(
        ErrorCode.CampaignInvalid,
        $"Line {Line} of the sample sheet '{Printable.Of(_sheet.FileName)}': {Printable.Of(problem, 1000)}");
}
