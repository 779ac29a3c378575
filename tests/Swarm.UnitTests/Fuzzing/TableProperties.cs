using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Model;
using Swarm.Overlay.Matrices;
using Swarm.Sdk;
using Swarm.Sdk.Sheets;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>Sample sheets and latency matrices.</summary>
public sealed class TableProperties : IDisposable
{
    private readonly ScratchFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task SheetReader_gives_a_value_for_every_row_and_column_or_refuses() => Fuzz.CheckAsync(
        "SheetReader",
        300,
        Mutations.OfFile(
            "sample,tissue,reads\ns1,liver,a.fa\ns2,\"heart, \"\"left\"\"\nside\",b.fa\n",
            "sep=;\r\nTitle;;\r\n\r\nid;n;\r\n1;2,5;\r\n2;3;\r\n",
            "# comment\n#SampleID\tdisk\n#1\t5\" wide\n# another\nb\t\n"),
        bytes => Fuzz.Accepts<SwarmException>(() =>
        {
            SampleSheet sheet = SheetReader.Read(_folder.Write("a.csv", bytes), "a.csv");
            Assert.NotEmpty(sheet);
            Assert.DoesNotContain(null, sheet.SelectMany(row => sheet.Columns.Select(column => row[column])));
        }));

    [Fact]
    public async Task SheetReader_reads_what_a_spreadsheet_wrote()
    {
        // Blanks around a value are trimmed, and any line break becomes a line feed.
        Gen<string> cells = Mutations.Words.Select(text => $"a{text.Replace('\r', '\n').Replace('\0', '0')}z");
        var sheets =
            from width in Gen.Choose(1, 4)
            from height in Gen.Choose(1, 4)
            from rows in cells.ArrayOf(width).ArrayOf(height)
            from delimiter in Gen.Elements(',', ';', '\t')
            from end in Gen.Elements("\n", "\r\n")
            from encoding in Gen.Elements(Encoding.UTF8, Encoding.Unicode)
            let lines = rows.Prepend([.. Enumerable.Range(0, width).Select(column => $"c{column}")])
                .Select(row => string.Join(delimiter, row.Select(Quoted)) + end)
            select (text: string.Concat(lines), rows, encoding);

        await Fuzz.CheckValidAsync("SheetReader-round-trip", 200, sheets, input =>
        {
            byte[] bytes = [.. input.encoding.GetPreamble(), .. input.encoding.GetBytes(input.text)];
            SampleSheet sheet = SheetReader.Read(_folder.Write("a.csv", bytes), "a.csv");
            Assert.Equal(input.rows, sheet.Select(row => sheet.Columns.Select(column => row[column]).ToArray()));
        });
    }

    [Fact]
    public Task A_latency_matrix_is_read_or_refused() => Fuzz.CheckAsync(
        "LatencyFile",
        500,
        Mutations.OfText(
            "site,A,B,C\nA,0,10,2.5\nB,10,0,\nC,3,4,0\n",
            "0 10 20\n10 0 5\n20 5 0\n",
            "from;to;ms\nA;B;1,5\nB;C;2\nA;C;3\n"),
        text => Fuzz.Accepts<FormatException>(() => LatencyFile.Read(
            new StringReader(text), new LatencyFileFormat(IsRoundTrip: false, AllowsRepair: text.Length % 2 == 0))));

    private static string Quoted(string cell) => cell.AsSpan().ContainsAny(",;\t\n\"")
        ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : cell;
}
