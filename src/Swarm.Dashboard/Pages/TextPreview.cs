using System.Text;
using Microsoft.VisualBasic.FileIO;
using Swarm.Sdk;

namespace Swarm.Dashboard.Pages;

/// <summary>The beginning of a file as text and, for CSV and TSV, as rows.</summary>
/// <param name="Text">Null if the file is not text.</param>
/// <param name="IsCut">Whether the file has more.</param>
public sealed record TextPreview(OutputFile File, string? Text, bool IsCut)
{
    private const int MaxBytes = 256 << 10;
    private const int MaxLines = 500;
    private const int MaxColumns = 50;

    /// <summary>The rows of a table, the first of which is its heading; none for other or malformed text.</summary>
    public IReadOnlyList<string[]> Rows => field ??= ReadRows() is { Count: > 0 } rows
        && rows.All(row => row.Length <= MaxColumns) ? rows : [];

    internal static async Task<TextPreview> ReadAsync(
        SwarmClient client, Digest digest, string name, CancellationToken cancellationToken)
    {
        using CancellationTokenSource enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using Head head = new(enough);
        try
        {
            await client.FetchAsync(digest.ToString(), digest, head, enough.Token);
        }
        catch (Exception stopped) when (stopped is OperationCanceledException or SwarmException
            && head.Length > MaxBytes)
        {
            // The rest of the file is not needed.
        }

        return Of(new OutputFile(name.Length > 0 ? name : digest.Short, head.Length, digest, false), head.ToArray());
    }

    /// <summary>The preview of a file that begins with these bytes.</summary>
    internal static TextPreview Of(OutputFile file, byte[] start)
    {
        ReadOnlySpan<byte> shown = start.AsSpan(0, Math.Min(start.Length, MaxBytes));
        if (shown.Contains((byte)0))
        {
            return new TextPreview(file, null, IsCut: false);
        }

        string[] lines = Encoding.UTF8.GetString(shown).TrimStart('\uFEFF').ReplaceLineEndings("\n").Split('\n');

        // What follows the last line break is nothing, or a part of a line that would show a wrong value.
        int whole = lines.Length > 1 && (start.Length > MaxBytes || lines[^1].Length == 0)
            ? lines.Length - 1 : lines.Length;
        string text = string.Join('\n', lines.Take(Math.Min(whole, MaxLines)));
        return new TextPreview(file, text, IsCut: start.Length > MaxBytes || whole > MaxLines);
    }

    private List<string[]> ReadRows() => Path.GetExtension(File.Path).ToLowerInvariant() switch
    {
        ".tsv" or ".tab" when Text is { Length: > 0 } => [.. Text.Split('\n').Select(line => line.Split('\t'))],
        ".csv" when Text is not null => ReadCsv(Text),
        _ => [],
    };

    private static List<string[]> ReadCsv(string text)
    {
        using TextFieldParser parser = new(new StringReader(text)) { Delimiters = [","], TrimWhiteSpace = false };
        List<string[]> rows = [];
        try
        {
            while (parser.ReadFields() is { } row)
            {
                rows.Add(row);
            }

            return rows;
        }
        catch (MalformedLineException)
        {
            return [];
        }
    }

    // Keeps what is written until it has more than a preview shows, and then stops the download.
    private sealed class Head(CancellationTokenSource enough) : MemoryStream
    {
        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await base.WriteAsync(buffer, cancellationToken);
            if (Length > MaxBytes)
            {
                await enough.CancelAsync();
            }
        }
    }
}
