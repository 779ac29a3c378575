namespace Swarm.Cli.Output;

/// <summary>
/// Writes human-readable output: coloured tables that fit a terminal, and every column in full in a pipe so that other
/// tools can cut them.
/// </summary>
internal sealed class TableOutput(Terminal terminal) : IOutput
{
    /// <inheritdoc/>
    public void Write(Report report)
    {
        if (report.List is { } list)
        {
            WriteGrid(list);
            return;
        }

        int width = report.Parts.OfType<ReportPart.Field>().Select(field => field.Label.Length).DefaultIfEmpty(0).Max();
        bool wasField = true;
        bool isFirst = true;
        foreach (ReportPart part in report.Parts)
        {
            bool isEmpty = part is ReportPart.Field { Cell.Text.Length: 0 }
                or ReportPart.Lines { Text.Count: 0 }
                or ReportPart.Table { Grid.Rows.Count: 0 }
                || (part is ReportPart.Table table && table.Grid.Heads.All(head => head.Title.Length == 0));
            if (isEmpty)
            {
                continue;
            }

            if (!isFirst && !(part is ReportPart.Field && wasField))
            {
                terminal.Output.WriteLine();
            }

            isFirst = false;
            wasField = part is ReportPart.Field;
            WritePart(part, width);
        }
    }

    /// <inheritdoc/>
    public void WriteEvent(Report report, string line)
    {
        terminal.Output.WriteLine(line);
        terminal.Output.Flush();
    }

    private void WritePart(ReportPart part, int width)
    {
        switch (part)
        {
            case ReportPart.Field field:
                terminal.Append(field.Label.PadRight(width + 2), Tone.Faint);
                terminal.WriteLine(
                    field.Cell.Text.Replace("\n", "\n".PadRight(width + 3), StringComparison.Ordinal), field.Cell.Tone);
                break;
            case ReportPart.Table table:
                WriteTitle(table.Title);
                WriteGrid(table.Grid);
                break;
            case ReportPart.Lines lines:
                WriteTitle(lines.Title);
                foreach (string line in lines.Text)
                {
                    // Failures and warnings are sentences; plain lines are paths, commands and source.
                    terminal.Append("  ", Tone.Plain);
                    if (lines.Tone == Tone.Plain)
                    {
                        terminal.WriteLine(line, lines.Tone);
                    }
                    else
                    {
                        terminal.WriteWrapped(line, lines.Tone, indent: 2);
                    }
                }

                break;
        }
    }

    private void WriteTitle(string title)
    {
        if (title.Length > 0)
        {
            terminal.WriteLine(title, Tone.Strong);
        }
    }

    private void WriteGrid(Grid grid)
    {
        TableLayout layout = new(grid, terminal.IsInteractive ? terminal.Console.Profile.Width : null);
        foreach ((string Text, Tone Tone)[] line in layout.Lines)
        {
            foreach ((string text, Tone tone) in line)
            {
                terminal.Append(text, tone);
            }

            terminal.WriteLine("", Tone.Plain);
        }

        if (layout.Notes.Any())
        {
            terminal.Output.WriteLine();
        }

        foreach ((string text, Tone tone) in layout.Notes)
        {
            terminal.WriteWrapped(text, tone);
        }
    }
}
