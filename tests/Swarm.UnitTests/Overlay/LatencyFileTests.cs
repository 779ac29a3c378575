using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Overlay.Matrices;
using Xunit;

namespace Swarm.UnitTests.Overlay;

public sealed class LatencyFileTests
{
    private static readonly LatencyFileFormat s_strict = new(IsRoundTrip: false, AllowsRepair: false);
    private static readonly LatencyFileFormat s_repairing = new(IsRoundTrip: false, AllowsRepair: true);

    [Fact]
    public void A_matrix_is_read_in_microseconds_one_way()
    {
        const string Text = "site,A,B,C\nA,0,1.5,20\nB,1.5,0,0.01\nC,20,0.01,0\n";

        LatencyTable oneWay = LatencyFile.Read(new StringReader(Text), s_strict);
        LatencyTable roundTrip = LatencyFile.Read(new StringReader(Text), s_strict with { IsRoundTrip = true });

        Assert.Equal(["A", "B", "C"], oneWay.Names);
        Assert.Equal((1_500, 20_000), (oneWay.Latencies[0, 1], oneWay.Latencies[2, 0]));
        Assert.Equal((750, 10_000), (roundTrip.Latencies[0, 1], roundTrip.Latencies[2, 0]));
        Assert.Equal(50, oneWay.Latencies[1, 2]);
        Assert.Equal(0, oneWay.Repaired);
    }

    [Theory]
    [InlineData("site;A;B\r\nA;0;1,5\r\n  \r\nB;1,5;0\r\n")]
    [InlineData("\"site\"\t\"A\"\t\"B\"\nA\t0\t1.5\nB\t1,5\t0\n")]
    [InlineData("\"site\",\"A\",\"B\"\n\"A\",\"0\",\"1.5\"\n\"B\",\"1.5\",\"0\"\n")]
    public void A_matrix_is_read_as_spreadsheets_write_it(string text)
    {
        LatencyTable read = LatencyFile.Read(new StringReader(text), s_strict);

        Assert.Equal(["A", "B"], read.Names);
        Assert.Equal(1_500, read.Latencies[0, 1]);
    }

    [Theory]
    [InlineData("# measured, in May\nsite,A,B,C\nA,0,1.5,20\nB,1.5,0,3\nC,20,3,0\n", "A B C")]
    [InlineData(
        "Report; draft,,,\n,,,\nsite,A,B,C,\nA,0,1.5,20,\nB,1.5,0,3,\nC,20,3,0,\n,,,\nSource: ping,,,\n", "A B C")]
    [InlineData("sep=;\nsite;A;B;C\nA;0;1,500;20\nB;1,500;0;3\nC;20;3;0\n", "A B C")]
    [InlineData("site,A,B,C\nC,20,3,0\nA,0,1.5,20\nB,1.5,0,3\n", "A B C")]
    [InlineData("SITE,OSLO,B,C\nOslo,-,1.5 ms,20 ms\nB,1.5 ms,-,3 ms\nC,20 ms,3 ms,-\n", "Oslo B C")]
    [InlineData("site,A,B,\"C, D\"\nA,0,1.5,20\nB,1.5,0,3\n\"C, D\",20,3,0\n", "A B C, D")]
    [InlineData("0,1.5,20\n1.5,0,3\n20,3,0\n", "1 2 3")]
    [InlineData(",1.5,20\n1.5,,3\n20,3,\n", "1 2 3")]
    [InlineData("0.0e+00  1.5e+00 2.0e+01\n1.5e+00  0.0e+00 3.0e+00\n2.0e+01  3.0e+00 0.0e+00\n", "1 2 3")]
    [InlineData(",0,1,2\n0,0,1.5,20\n1,1.5,0,3\n2,20,3,0\n", "0 1 2")]
    [InlineData("A,B,C\n0,1.5,20\n1.5,0,3\n20,3,0\n", "A B C")]
    [InlineData("\"A\" \"B\" \"C\"\n\"A\" 0 1.5 20\n\"B\" 1.5 0 3\n\"C\" 20 3 0\n", "A B C")]
    public void Layouts_of_other_programs_read_like_the_clean_file(string text, string names)
    {
        LatencyTable read = LatencyFile.Read(new StringReader(text), s_strict);

        Assert.Equal(names, string.Join(' ', read.Names));
        Assert.Equal((1_500, 20_000, 3_000), (read.Latencies[0, 1], read.Latencies[0, 2], read.Latencies[1, 2]));
    }

    [Theory]
    [InlineData("s\tA\tB\tC\nA\t0\t1.5\t1,308\nB\t1.5\t0\t3\nC\t1,308\t3\t0", "'A' to 'C' is 1,308, which could have")]
    [InlineData("s;A;B;C\nA;0;1,5;1.308\nB;1,5;0;3\nC;1.308;3;0", "'A' to 'C' is 1.308, which could have")]
    [InlineData("s,A,B\nA,0,\"1,308\"\nB,\"1,308\",0", "'A' to 'B' is 1,308, which could have")]
    [InlineData("s,A,B\nA,0,1\nA,0,1", "two rows for 'A'")]
    public void An_ambiguous_cell_is_refused_without_advice_that_does_not_help(string text, string reason)
    {
        string message =
            Assert.Throws<FormatException>(() => LatencyFile.Read(new StringReader(text), s_repairing)).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("--mend", message);
    }

    [Fact]
    public void Missing_value_markers_are_repaired_and_grouped_digits_are_parsed()
    {
        const string Text = "s,A,B,C\nA,0,\"1,308.5\",NA\nB,\"1,308.5\",0,3\nC,#N/A,3,0\n";

        Assert.Equal(1_311_500, LatencyFile.Read(new StringReader(Text), s_repairing).Latencies[0, 2]);
    }

    [Fact]
    public void All_problems_are_reported_at_once()
    {
        const string Text =
            "site,A,B,C,D\nA,0,NaN,-3,7\nB,5,0,Infinity,8\nC,3,soon,0,\nX,7,9,,0\n";

        string message = Assert.Throws<FormatException>(
            () => LatencyFile.Read(new StringReader(Text), s_strict)).Message;

        Assert.Contains("'A' to 'B' is missing", message);
        Assert.Contains("'A' to 'C' is -3, which is not a valid latency", message);
        Assert.Contains("'B' to 'C' is Infinity, which is not a valid latency", message);
        Assert.Contains("'C' to 'B' is 'soon', which is not a number", message);
        Assert.Contains("row 4 is named 'X' and its column 'D'", message);
        Assert.Contains("'B' to 'D' is 8 and 9 the other way", message);
        Assert.Contains("'C' to 'D' is missing in both directions", message);
        Assert.Contains("9 problems", message);
        Assert.Contains("--mend", message);
    }

    [Theory]
    [InlineData("", "2 to 8192 columns")]
    [InlineData("site,A", "2 to 8192 columns")]
    [InlineData("site,A,A\nA,0,1\nA,1,0", "2 columns are named 'A'")]
    [InlineData("site,A,B\nA,0,1", "there are 1 rows and 2 columns")]
    [InlineData("site,A,B\nA,0,1\nB,1,0\nC,1,0", "there are 3 rows and 2 columns")]
    [InlineData("site,A,B\nA,0,1,4\nB,1,0", "row 'A' has 3 cells instead of 2")]
    [InlineData("site,A,B\nA,0,1e300\nB,1e300,0", "'A' to 'B' is more than 536870 ms")]
    public void A_malformed_matrix_is_refused(string text, string reason) => Assert.Contains(
        reason, Assert.Throws<FormatException>(() => LatencyFile.Read(new StringReader(text), s_repairing)).Message);

    [Fact]
    public void Missing_and_asymmetric_values_can_be_estimated()
    {
        const string Text = "site,A,B,C\nA,0,10,\nB,30,0,4\nC,,,0\n";

        LatencyTable table = LatencyFile.Read(new StringReader(Text), s_repairing);

        Assert.Equal(20_000, table.Latencies[0, 1]);
        Assert.Equal(4_000, table.Latencies[1, 2]);
        Assert.Equal(14_000, table.Latencies[0, 2]);
        Assert.Equal(3, table.Repaired);
    }

    [Fact]
    public void Any_text_parses_or_gives_a_format_error()
    {
        Gen<string> texts = Gen.Elements("site,A,B\n", "A,", "B,", "0", "1", "-1", "NaN", "\n", ",", "x", "1e999")
            .ListOf().Select(string.Concat);
        Check.QuickThrowOnFailure(Prop.ForAll(texts.ToArbitrary(), text =>
        {
            try
            {
                return LatencyFile.Read(new StringReader(text), s_repairing).Latencies[0, 1] >= 50;
            }
            catch (FormatException wrong)
            {
                return wrong.Message.Length > 0;
            }
        }));
    }

    [Theory]
    [InlineData(2, "A B C")]
    [InlineData(3, "C")]
    [InlineData(7, "C-1")]
    public void A_matrix_can_be_resampled_to_another_size(int nodes, string last)
    {
        LatencyTable table = LatencyFile.Read(
            new StringReader("site,A,B,C\nA,0,10,20\nB,10,0,30\nC,20,30,0\n"), s_strict);

        LatencyTable drawn = LatencySampler.Resize(table, nodes, new Rng(1));

        Assert.Equal(nodes, drawn.Latencies.Count);
        Assert.Equal(nodes, drawn.Names.Distinct().Count());
        Assert.Contains(drawn.Names[^1], last.Split(' '));
        Assert.True(nodes != 7 || drawn.Latencies[0, 6] is > 20_000 and < 31_000);
    }
}
