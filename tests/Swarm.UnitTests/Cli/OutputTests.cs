using System.Text;
using Swarm.Cli.Output;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Table, JSON and quiet output of a report.</summary>
public sealed class OutputTests
{
    private readonly StringBuilder _written = new();

    private StringWriter Writer => new(_written);

    private Terminal Terminal => new(Writer, TextWriter.Null, isInteractive: false, hasColors: true);

    private static Report Sample => new Report()
        .Field("id", "id", "c1")
        .Field("state", "state", Cell.Of(ActivityState.Failed))
        .Field("nothing", "nothing", "")
        .Table("rows", "activities", Rows)
        .Lines("why", "root cause", ["exit code 7", "boom"], Tone.Bad)
        .WithQuiet("c1");

    private static Grid Rows => Grid.Of(
        [
            (Name: "render", Size: 1_500_000L, Ran: TimeSpan.FromMilliseconds(1234)),
            (Name: "train \u001b[31m", Size: 0L, Ran: TimeSpan.Zero),
        ],
        new Column<(string Name, long Size, TimeSpan Ran)>("activity", "activity", row => Cell.Of(row.Name)),
        new("stagedBytes", "staged", row => Cell.Bytes(row.Size), IsNumber: true),
        new("ranMicros", "ran", row => Cell.Of(row.Ran), IsNumber: true));

    [Fact]
    public void Piped_table_output_has_plain_columns()
    {
        new TableOutput(Terminal).Write(Sample);

        Assert.Equal(
            """
            id       c1
            state    Failed

            activities
            ACTIVITY         STAGED    RAN
            render          1.4 MiB  1.2 s
            train \x1b[31m        -      -

            root cause
              exit code 7
              boom

            """,
            _written.ToString());
    }

    [Fact]
    public void The_facts_of_an_activity_are_fields_in_JSON_and_no_lines_in_a_table()
    {
        StatusFacts facts = new() { ExitCode = 127, Worker = "n7-0123abcd", Wait = new(WaitKind.Agent, "scope") };
        Report report = new Report().Field("code", "error", "ExitCode")
            .Fields(facts, FactColumns.Of<StatusFacts>(same => same));
        CapturedContext captured = new();
        string[] keys = ["exitCode", "node", "waitKind", "waitSubject"];

        captured.Reset().Output.Write(report);
        string table = captured.Output;
        captured.Reset(OutputForm.Json).Output.Write(report);

        Assert.Equal("error  ExitCode\n", table);
        Assert.Equal(["127", "n7", "Agent", "scope"], keys.Select(key => $"{captured.Json.GetProperty(key)}"));
    }

    [Fact]
    public void Each_write_is_whole_lines_so_that_a_campaign_program_cannot_print_into_one()
    {
        using RecordedWrites stream = new();
        using StreamWriter writer = new(stream) { AutoFlush = true };

        new TableOutput(new Terminal(writer, TextWriter.Null, isInteractive: false, hasColors: false)).Write(Sample);

        Assert.Equal("id       c1\n", stream.Writes[0]);
        Assert.All(stream.Writes, text => Assert.Equal('\n', text[^1]));
    }

    [Theory]
    [InlineData("rate\tloss", "rate    loss")]
    [InlineData("\t12345678\t", "        12345678        ")]
    [InlineData("肝\t1", "肝      1")]
    public void Tabs_keep_their_columns(string line, string shown) => Assert.Equal(shown, TextWidth.ExpandTabs(line));

    [Theory]
    [InlineData("loss: ", "loss: ")]
    [InlineData("10%\r20%\r", "20%")]
    [InlineData("\e[32mok\e[0m\t1\a", "ok      1")]
    [InlineData("epoch 1 ........ 9", "epoc…... 9")]
    public void An_unfinished_line_is_one_plain_row(string line, string row) =>
        Assert.Equal(row, TextWidth.RowOf(line, 10));

    [Fact]
    public void Json_output_has_exact_values()
    {
        new JsonOutput(Writer).Write(Sample);

        Assert.Equal(
            """
            {
              "id": "c1",
              "state": "Failed",
              "nothing": "",
              "rows": [
                {
                  "activity": "render",
                  "stagedBytes": 1500000,
                  "ranMicros": 1234000
                },
                {
                  "activity": "train \u001B[31m",
                  "stagedBytes": 0,
                  "ranMicros": 0
                }
              ],
              "why": [
                "exit code 7",
                "boom"
              ]
            }

            """,
            _written.ToString());
    }

    [Fact]
    public void A_list_is_a_json_array_and_a_stream_is_json_lines()
    {
        JsonOutput output = new(Writer);

        output.Write(Report.OfList(Grid.Of(["a"], new Column<string>("name", "name", text => Cell.Of(text)))));
        output.WriteEvent(new Report().Field("number", "", Cell.Of(1)), "");
        output.WriteEvent(new Report().Field("number", "", Cell.Of(2)), "");

        Assert.Equal("[\n  {\n    \"name\": \"a\"\n  }\n]\n{\"number\":1}\n{\"number\":2}\n", _written.ToString());
    }

    [Fact]
    public void Quiet_is_ids_only()
    {
        new QuietOutput(Writer).Write(Sample);
        new QuietOutput(Writer).Write(Report.OfList(Rows));

        Assert.Equal("c1\nrender\ntrain \u001b[31m\n", _written.ToString());
    }

    private sealed class RecordedWrites : MemoryStream
    {
        internal List<string> Writes { get; } = [];

        public override void Write(ReadOnlySpan<byte> buffer) => Writes.Add(Encoding.UTF8.GetString(buffer));
    }
}
