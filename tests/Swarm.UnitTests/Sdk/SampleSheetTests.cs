using System.Text;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Sheets;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>A sample sheet reads the same however it was saved, and a malformed one is refused with its line.</summary>
public sealed class SampleSheetTests : IDisposable
{
    private const string Clean = "sample,site\ns1,Zürich\ns2,\"Lima, Peru\"\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    private Campaign Campaign => new("c", file: Path.Combine(_folder.FullName, "campaign.cs"));

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(Clean)]
    [InlineData("sample,site\r\ns1,Zürich\r\ns2,\"Lima, Peru\"")]
    [InlineData("sample,site\rs1,Zürich\rs2,\"Lima, Peru\"\r")]
    [InlineData("sample;site\ns1;Zürich\ns2;Lima, Peru\n")]
    [InlineData("sample\tsite\ns1\tZürich\ns2\tLima, Peru\n")]
    [InlineData("sep=;\r\nsample;site\r\ns1;Zürich\r\ns2;Lima, Peru\r\n")]
    [InlineData("\"sample\",\"site\"\n\"s1\",\"Zürich\"\n\"s2\",\"Lima, Peru\"\n")]
    [InlineData("\n\nsample,site,,\n\ns1,Zürich,,\n,,,\n  \ns2,\"Lima, Peru\",,\n,,,\n\n")]
    [InlineData("Sample , SITE\u00A0\n s1 , Zürich\u00A0\ns2, \"Lima, Peru\" \n")]
    [InlineData("# run 7, lane 2\nsample,site\ns1,Zürich\n#s0\n# s3,Oslo\ns2,\"Lima, Peru\"\n")]
    [InlineData("Samples of March,\n,\nsample,site\ns1,Zürich\ns2,\"Lima, Peru\"\n")]
    [InlineData("\"\",\"sample\",\"site\"\n\"1\",\"s1\",\"Zürich\"\n\"2\",\"s2\",\"Lima, Peru\"\n")]
    [InlineData("sample,note,site,note,NOTE,\ns1,a,Zürich,b,c,d\ns2,,\"Lima, Peru\",,,\n")]
    [InlineData("sample,site,sample\ns1,Zürich,s1\ns2,\"Lima, Peru\",s2\n")]
    [InlineData("sample,site,a;b;c;d\ns1,Zürich,x\ns2,\"Lima, Peru\",y\n")]
    [InlineData("# of reads,sample,site\n7,s1,Zürich\n8,s2,\"Lima, Peru\"\n")]
    [InlineData("\"sample\"\t\"site\"\tnote\n\"s1\"\tZürich\t\"a\nb\"\ns2\t\"Lima, Peru\"\t\"c\td\"\n")]
    [InlineData("sample,site,,\ns1,Zürich,,\n,,,remember to rerun\ns2,\"Lima, Peru\",,\n")]
    [InlineData(",sample,site\n0,s1,Zürich\n1,s2,\"Lima, Peru\"\n2,,\n")]
    [InlineData("\t\"sample\"\t\"site\"\n\"1\"\t\"s1\"\t\"Zürich\"\n\"2\"\t\"s2\"\t\"Lima, Peru\"\n")]
    public void Layouts_read_like_the_clean_file(string text) => AssertClean(Read(text));

    [Theory]
    [InlineData("[Header]\nIEMFileVersion,4\nName,\"5 disk\n\n[Reads]\n76\n\n[Data]\n" + Clean, 10)]
    [InlineData("[Header],\n[Cloud_Data],\na,b\n1,2\n[BCLConvert_Data],\n" + Clean + ",\n[Cloud_Settings],\na,b", 7)]
    [InlineData("[Header];;\r\n;;\r\n\"[data]\";;\r\nsample;site;\r\ns1;Zürich;\r\ns2;Lima, Peru;\r\n", 5)]
    [InlineData("[Header]\n[TSO500S_Data]\n" + Clean + "[Cloud_Data]\na\n1\n", 4)]
    [InlineData("[Data]\n" + Clean, 3)]
    [InlineData("[Data]\n" + Clean + ",\n[Contact],\na,b\n", 3)]
    [InlineData("[Data]\n" + Clean + "[Contact (lab)]\na,b\n", 3)]
    [InlineData("[March],\n" + Clean, 3)]
    public void An_Illumina_sheet_gives_its_samples_with_their_lines(string text, int firstLine)
    {
        SampleSheet sheet = Read(text);

        AssertClean(sheet);
        Assert.Equal(firstLine, sheet[0].Line);
    }

    [Theory]
    [InlineData("\"best\" run", "plain")]
    [InlineData("\"", "\"")]
    [InlineData("\"open", "5\"")]
    [InlineData("\"open", "\"whole\"")]
    public void Quotes_in_standard_TSV_are_text(string first, string second) => Assert.Equal(
        [first, second], Read($"id\tnote\tn\ns1\t{first}\t1\ns2\t{second}\t2\n").Select(row => row["note"]));

    [Theory]
    [InlineData("a,b\n x ,\" y, \"\"z\"\"\n\"\n", " x ", " y, \"z\"\n")]
    [InlineData("a\tb\n x \t\"y\"\n", " x ", "\"y\"")]
    [InlineData("a,b\nx, \"y, z\"\n", "x", "y, z")]
    public void A_verbatim_cell_is_what_the_standard_defines(string text, string a, string b)
    {
        SampleRow row = Read(text).Single();

        Assert.Equal((a, b, "x"), (row.Verbatim("a"), row.Verbatim("b"), row["a"]));
    }

    [Theory]
    [InlineData("a,a\n1,1\n1,2\n", "a", "the column 'a' twice, with different values in line 3")]
    [InlineData("Id,ID\n1,2\n", "id", "'Id' is column 1, 'ID' is column 2")]
    [InlineData("# id,site\nfirst,Oslo\nnext,Lima\n", "site", "Line 2 is its header")]
    [InlineData("sample,,\nliver,a.fq,x\nbrain,b.fq,y\n", "Sample", "Name the other columns in line 1 too")]
    public void A_column_that_is_asked_for_must_be_unambiguous(string text, string column, string expected)
    {
        SampleRow row = Read(text)[0];

        Assert.Contains(expected, Assert.Throws<SwarmException>(() => row[column]).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_columns_that_a_map_uses_must_be_unambiguous()
    {
        SampleSheet sheet = Read("id,a b,a_b,n,n\n1,2,3,4,5\n");

        Campaign.Step("m").Run("echo", "{id}").By("map").ForEach(sheet);

        Assert.Throws<SwarmException>(() => Campaign.Step("m").Run("echo", "{a_b}").By("map").ForEach(sheet));
        Assert.Throws<SwarmException>(() => Campaign.Step("m").Run("echo", "{n}").By("map").ForEach(sheet));
    }

    [Fact]
    public void A_map_that_names_a_title_is_refused_unless_a_column_has_that_name()
    {
        Campaign.Step("m").Run("echo", "{sample}").By("map").ForEach(Read("sample,\n" + Clean));
        SampleSheet sheet = Read("sample,,\nliver,a.fq,x\nbrain,b.fq,y\n");

        Assert.Contains(
            "only the name 'sample' in line 1, so that line looks like a title",
            Assert.Throws<SwarmException>(() => Campaign.Step("m").Run("echo", "{sample}").By("map").ForEach(sheet))
                .Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_section_of_settings_is_one_row()
    {
        Read("[Header],,\nRunName,r7,\nDescription,a, b\nDate\n[Reads]\n151,,\n8,,\n[Data]\n" + Clean);

        SampleRow header = Campaign.ReadSheet("samples.csv", "Header").Single();

        Assert.Equal(("r7", "a, b", ""), (header["RunName"], header["Description"], header["Date"]));
        Assert.Equal(["151", "8"], Campaign.ReadSheet("samples.csv", "Reads").Select(row => row["Reads"]));
    }

    [Fact]
    public void Another_section_is_read_by_its_name()
    {
        Assert.Equal("1", Read("[BCLConvert_Data]\na\n1\n[Cloud_Data]\n" + Clean).Single()["a"]);
        AssertClean(Campaign.ReadSheet("samples.csv", "Cloud_Data"));
    }

    [Theory]
    [InlineData("a,b\n1,2\n#S2,3\n", "line 3 of the sheet 'samples.csv' starts with '#', and counts as a sample;")]
    [InlineData("#SampleID\tb\n#q2:types\tnumeric\n1\t2\n", "line 2 of the sheet 'samples.csv' starts with '#'")]
    [InlineData("a,b\n---,- -\n-1,-\n, \u2013\n", "only blanks and dashes, and counts as a sample (also line 4);")]
    [InlineData("a,b\n#1,\n#2,\n#3,\n#4,\n#5,\n#6,\n#7,\n", "(also line 3, 4, 5, 6 and 2 more)")]
    [InlineData("a,b\n1,2\n# 7,x\n## 8,y\n# a note\n", "line 3 of the sheet 'samples.csv' is skipped as a comment")]
    public void Rows_with_a_hash_or_of_dashes_get_one_warning(string text, string expected) =>
        Assert.Contains(expected, Assert.Single(SheetChecks.WarningsFor(Read(text))), StringComparison.Ordinal);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_file_with_a_byte_order_mark_reads_like_the_clean_one(string name)
    {
        Encoding encoding = Encoding.GetEncoding(name);

        AssertClean(Read([.. encoding.Preamble, .. encoding.GetBytes(Clean)]));
    }

    [Fact]
    public void A_file_in_a_code_page_is_refused() => Assert.Contains(
        "is not text in UTF-8. Save it as UTF-8",
        Assert.Throws<SwarmException>(() => Read(Encoding.Latin1.GetBytes("site\nKöln\n"))).Message);

    [Fact]
    public void Cells_stay_text()
    {
        SampleSheet sheet = Read("#id,note\n007,\"two\nlines, \"\"quoted\"\"\"\n#1,5\" disk; $(rm x)\nNA,\n");

        Assert.Equal(["007", "#1", "NA"], sheet.Select(row => row["#id"]));
        Assert.Equal(["two\nlines, \"quoted\"", "5\" disk; $(rm x)", ""], sheet.Select(row => row["note"]));
        Assert.Equal([2, 4, 5], sheet.Select(row => row.Line));
        Assert.Equal([sheet[1]["note"]], ShellWords.Split(sheet[1].Quoted("note")));
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("a,b\n\n", "no row below its header")]
    [InlineData("a,b\n1,2\n\n3\n", "1 value(s) in line 4, but 2 column(s) in line 1. Add the value for 'b'")]
    [InlineData("a,b\n1,2,3\n", "3 value(s) in line 2")]
    [InlineData("a,b,\n,,note\n", "no row below its header")]
    [InlineData("\"a\"\t\"b\"\n\"1\"\tx\ty\n\"2\"\tx\ty\n", "a tab at the start of line 1, or write it with row.names")]
    [InlineData("a,b\n1,2\n1,2,3\n", "in line 1. Name every column")]
    [InlineData("a\n1,5\n", "2 value(s) in line 2")]
    [InlineData("```csv\na,b\n1,2\n```\n", "Remove line 1 if it is a title or a code fence")]
    [InlineData("a,b\n-----\n1,2\n", "in line 2, but 2 column(s) in line 1. Remove this line of dashes")]
    [InlineData("[Header]\n[A_Data]\na\n1\n[B_Data]\nb\n2\n", "ReadSheet(file, section): Header, A_Data, B_Data")]
    [InlineData("[Data]\na\n1\n[Data]\na\n2\n", "has the section [Data] 2 times")]
    [InlineData("[Data]\na,b\n1,2\n[blank],\n3,4\n", "has [blank] among the rows of [Data]")]
    [InlineData("[Header]\n[Data]", "has an empty section in line 2")]
    [InlineData("a,b,\n1,2,3,\n", "4 value(s) in line 2")]
    [InlineData("a,b\n1,\"x\n2,y\n", "double quote in line 2")]
    [InlineData("a,b\n5\" disk,\"x\n2,y\n", "double quote in line 2")]
    [InlineData("PK\u0003\u0004\u0014\0", "is not text in UTF-8. Save it as UTF-8, which Excel calls 'CSV UTF-8'")]
    public void A_malformed_sheet_is_refused(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<SwarmException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_missing_file_or_column_is_named()
    {
        Assert.Contains(
            "'none.csv' does not exist",
            Assert.Throws<SwarmException>(() => Campaign.ReadSheet("none.csv")).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "no column 'smaple'. Did you mean 'sample'?",
            Assert.Throws<SwarmException>(() => Read(Clean)[0]["smaple"]).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Input_past_a_limit_is_refused()
    {
        Assert.Contains(
            "larger than 64 MiB",
            Assert.Throws<SwarmException>(() => Campaign.ReadSheet("/dev/zero")).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "16384 columns",
            Assert.Throws<SwarmException>(() => Read(new string(',', SheetReader.MaxColumns))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_map_gets_one_element_for_each_row()
    {
        Campaign campaign = Campaign;
        campaign.Step("m").Run("echo", "{Sample_ID}", "{site}", "{k}").By("map")
            .ForEach(Read("Sample ID,site,note\ns 1,,\"a\nb\"\ns2,Lima,\n")).ForEach("k", [7]);

        CampaignGraph graph = (await campaign.FreezeAsync(CancellationToken.None)).Graph;

        Assert.Equal("Sample_ID\tsite\tk\ns 1\t\t7\ns2\tLima\t7", graph.Activities[0].Options["each"]);
    }

    private static void AssertClean(SampleSheet sheet) =>
        Assert.Equal(["s1=Zürich", "s2=Lima, Peru"], sheet.Select(row => $"{row["sample"]}={row["site"]}"));

    private SampleSheet Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    private SampleSheet Read(byte[] bytes)
    {
        File.WriteAllBytes(Path.Combine(_folder.FullName, "samples.csv"), bytes);
        return Campaign.ReadSheet("samples.csv");
    }
}
