using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using static Swarm.Sdk.StepFile;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>A step's script declares the files that it names, and its values stay text.</summary>
public sealed class StepScriptTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_script_declares_its_inputs_outputs_and_results()
    {
        Campaign campaign = _folder.Start();
        UserFile first = new(_folder.Write("a/reads.fq")), second = new(_folder.Write("b/reads.fq"));
        StepFile bam = Result("S1/bam/S1.bam");
        Activity align = campaign.Step("align", "S1", 2)
            .Bash($"align {first} {second} {first} 2> {Log("S1/log")} > {bam}; index {bam} {bam + ".bai"}");
        campaign.Step("count").Bash($"count {align} > {Out("n")}");

        CampaignGraph graph = await GraphOf(campaign);

        (ActivitySpec writer, ActivitySpec reader) = (graph.Activities[0], graph.Activities[1]);
        Assert.Equal(("align-S1-2", "align"), (writer.Name, writer.Step));
        Assert.Equal(
            "align in/reads.fq in/2/reads.fq in/reads.fq 2> log > S1.bam; index S1.bam S1.bam.bai", ScriptOf(writer));
        Assert.Equal(2, graph.Files.Count);
        Assert.Equal(
            [new("log", "S1/log"), new("S1.bam", "S1/bam/S1.bam"), new SavedOutput("S1.bam.bai", "S1/bam/S1.bam.bai")],
            writer.Results);
        Assert.Equal("count in/align-S1-2/S1.bam > n", ScriptOf(reader));
        Assert.Equal(["in/align-S1-2/S1.bam", "in/align-S1-2/S1.bam.bai"], reader.Inputs.Select(input => input.Name));
        Assert.Empty(reader.Results);
    }

    [Fact]
    public async Task Values_are_quoted_for_their_position_unless_they_are_raw()
    {
        Campaign campaign = _folder.Start();
        const string Odd = "a b;$(x)'";
        string[] list = ["x", "y z"];
        campaign.Step("s").Bash($"t {Odd} '{Odd}' \"{0.5}\" {list} {"-v | y":raw} {true} {7:000} # {"1\n2"}");

        ActivitySpec spec = (await GraphOf(campaign)).Activities[0];

        Assert.Equal(
            """t 'a b;$(x)'\''' ''"${SWARM_TEXT_1}"'' "0.5" x 'y z' -v | y true 007 # "${SWARM_TEXT_2}" """.TrimEnd(),
            ScriptOf(spec));
        Assert.Equal([Odd, "1\n2"], spec.Environment.Values);
    }

    [Theory]
    [InlineData("activity://make/x")]
    [InlineData("it's activity://s/x")]
    [InlineData("%%1.key%%")]
    [InlineData("local:///.swarm/trigger/input")]
    public async Task A_parameter_that_looks_like_a_reference_stays_text(string typed)
    {
        Campaign campaign = _folder.Start(new() { Arguments = ["--v", typed] });
        string value = campaign.Parameter<string>("v", "");
        campaign.Step("make").Bash($"touch {Out("x")}");
        campaign.Step("s").Bash($"printf '%s|' {value} \"{value}\" '{"-" + value}'");

        ActivitySpec spec = (await GraphOf(campaign)).Activities[1];

        Assert.Equal($"{typed}|{typed}|-{typed}|", await OutputOfAsync(spec));
        Assert.Empty(spec.Inputs);
    }

    [Theory]
    [InlineData("printf %s \"${u:-\"", "\"}\"")]
    [InlineData("y=; printf %s \"${y%% #*}\" ${y%% #*} \"", "\"")]
    [InlineData("y=; printf %s \"$(printf %s ${y//(/})", "\"")]
    [InlineData("printf %s \"$(case a in b) ;; a) printf %s \"", "\";; esac)\"")]
    [InlineData("printf %s \"$(: in case it is in doubt)", "\"")]
    [InlineData(": a\\ #; printf %s \"", "\"")]
    [InlineData("n=1; : $((n<<n))\nprintf %s '", "'")]
    [InlineData("printf %s \"`: # why`", "\"")]
    [InlineData("printf %s \"`printf %s \\\"", "\\\"`\"")]
    [InlineData("printf %s \"${u:-\"`printf %s ", "`\"}\"")]
    [InlineData("head -c -1 <<1\n", "\n1")]
    [InlineData("exec 3>&1; : $(( $(printf %s ", " >&3) 1 ))")]
    [InlineData("head -c -1 <<E\"N\"D\n", "\nEND")]
    public async Task A_value_stays_text_amid_rare_syntax(string before, string after)
    {
        const string Value = "a  $(echo b) '$(echo c)' \"";
        Campaign campaign = _folder.Start();
        campaign.Step("s").Bash($"{before:raw}{Value}{after:raw}");

        Assert.Equal(Value, await OutputOfAsync((await GraphOf(campaign)).Activities[0]));
    }

    [Theory]
    [InlineData(@"printf %s \", "", "")]
    [InlineData(@"printf %s \\", "", @"\")]
    [InlineData(@"printf %s \\\", "", @"\")]
    [InlineData(@"printf %s \$", "", "$")]
    [InlineData(@"printf %s ""\", "\"", @"\")]
    [InlineData(@"printf %s ""\$", "\"", "$")]
    [InlineData(@"printf %s ""$\", "\"", @"$\")]
    [InlineData(@"printf %s '\", "'", @"\")]
    [InlineData("printf %s '$", "'", "$")]
    [InlineData(@"printf %s $'\", "'", @"\")]
    [InlineData("printf %s $'$", "'", "$")]
    [InlineData(@"printf %s ""$(printf %s \", ")\"", "")]
    [InlineData("x=$$", "; printf %s \"${x#$$}\"", "")]
    [InlineData("x=\"$$(", ")\"; x=${x%?}; printf %s \"${x#$$}\"", "(")]
    [InlineData("head -c -1 <<E\n\\", "\nE", @"\")]
    [InlineData("head -c -1 <<E\n\\$", "\nE", "$")]
    [InlineData(@"x=`printf %s \", "`; printf %s \"$x\"", "")]
    [InlineData(@"x=`printf %s \\", "`; printf %s \"$x\"", "")]
    [InlineData(@"x=`printf %s \\\", "`; printf %s \"$x\"", @"\")]
    [InlineData(@"x=`printf %s ""\", "\"`; printf %s \"$x\"", @"\")]
    [InlineData(@"x=`printf %s ""\\", "\"`; printf %s \"$x\"", @"\")]
    [InlineData(@"x=`printf %s ""\\\", "\"`; printf %s \"$x\"", @"\")]
    [InlineData(@"x=`printf %s ""\\$", "\"`; printf %s \"$x\"", "$")]
    [InlineData("x=`cat <<E\n\\\\\\", "\nE\n`; printf %s \"$x\"", @"\")]
    [InlineData(@"x=`y=\`printf %s \\\\", "\\`; printf %s \"$y\"`; printf %s \"$x\"", "")]
    [InlineData(@"printf %s ""`printf %s \", "`\"", "")]
    [InlineData(@"printf %s ""`printf %s \\\", "`\"", @"\")]
    public async Task A_value_stays_text_after_a_backslash_or_a_dollar_sign(string before, string after, string lead)
    {
        foreach (string value in (string[])["a  $(echo b) *", @"\'; echo c # `echo d` """, "two\nlines", "", "k"])
        {
            Campaign campaign = _folder.Start();
            campaign.Step("s").Bash($"{before:raw}{value}{after:raw}");

            Assert.Equal(lead + value, await OutputOfAsync((await GraphOf(campaign)).Activities[0]));
        }
    }

    [Theory]
    [InlineData("printf %s $", @"\'; echo b #", "")]
    [InlineData("printf %s $\\\n", @"a\tb", "")]
    [InlineData(@"printf %s $\", "a b", "")]
    [InlineData("printf %s \"$", "a b", "\"")]
    [InlineData("printf %s \"$$$", "a b", "\"")]
    [InlineData("printf %s \"$", "", "(echo b)\"")]
    [InlineData("cat <<E\n$", "a b", "\nE")]
    [InlineData(@"x=`printf %s ""\$", "a b", "\"`")]
    [InlineData("echo \"$", "%%1.name%%", "\"")]
    [InlineData("echo \"$", "activity://make/x", "\"")]
    [InlineData("echo $((1 + ", "a[$(echo b)]", "))", "pass a number")]
    [InlineData("(( n = (\"", "a[`echo b`]", "\") ))", "pass a number")]
    [InlineData("[[ 1 -lt ", "a[$(echo b)]", " ]]", "pass a number")]
    [InlineData("cat <<E\n", "E", "\necho b\nE", "choose another delimiter")]
    [InlineData("cat <<'END'\nE", "ND", "\necho b\nEND", "choose another delimiter")]
    [InlineData("x=`cat <<'E'\n", "`; echo b", "\nE\n`", "unquote the delimiter")]
    public async Task A_value_that_would_become_code_is_refused(
        string before, string value, string after, string remedy = @"remove the '$', or write '\$'")
    {
        Campaign campaign = _folder.Start();
        Activity make = campaign.Step("make").Bash($"touch {Out("x")}");
        campaign.ForEachFile("each", make.Output, (body, _) => body.Step("s").Bash($"{before:raw}{value}{after:raw}"));

        Assert.Contains(remedy, await RefusalOf(campaign), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v=1; printf %s $", "v", "", "v", "1")]
    [InlineData("set a b; printf %s \"$", "2", "\"", "2", "b")]
    [InlineData("printf %s $", "it's", "", @"'it'\''s'", "it's")]
    [InlineData("printf %s \"^a$", "", "\"", "", "^a$")]
    [InlineData(@"\", "printf", " a", "printf", "a")]
    [InlineData(@"printf %s $'\", "t", "'", "t", "\t")]
    [InlineData(@"printf %s ""`printf %s \", "it's", "`\"", "\"${SWARM_TEXT_1}\"", "it's")]
    [InlineData(@"printf a # $\", "b c", "", "'b c'", "a")]
    [InlineData("cat <<'E'\n$\\", "$b c", "\nE", "$b c", "$\\$b c\n")]
    public async Task A_backslash_or_a_dollar_sign_that_does_no_harm_keeps_its_script(
        string before, string value, string after, string written, string output)
    {
        Campaign campaign = _folder.Start();
        campaign.Step("s").Bash($"{before:raw}{value}{after:raw}");

        ActivitySpec spec = (await GraphOf(campaign)).Activities[0];

        Assert.Equal((before + written + after, output), (ScriptOf(spec), await OutputOfAsync(spec)));
    }

    [Theory]
    [InlineData("echo $((1 + ", "))", " -41", "-40\n")]
    [InlineData("echo \"$((", "))\"", "0x10", "16\n")]
    [InlineData("echo $((16#", "))", "ff", "255\n")]
    [InlineData("[[ ", " -gt 2 ]] && echo more", "3", "more\n")]
    [InlineData("s=abc; echo ${s:", "}", "1", "bc\n")]
    [InlineData("echo skipped || echo $((", "))", "liver", "skipped\n")]
    [InlineData("[[ 1 -eq 1 ]]; echo ", " -eq 1", "a[$(b)]", "a[$(b)] -eq 1\n")]
    [InlineData("echo $((1 + ", "))", "a[$(echo ran >&3)]", "")]
    [InlineData("if (( ", " )); then :; fi; echo on", "a[`echo ran >&3`]", "")]
    [InlineData("[[ \"", "\" -gt 2 ]] || echo less", "a[$(echo ran >&3)]", "")]
    [InlineData("[[ 2 -ne ", " ]] || echo same", "a[$(echo ran >&3)]", "")]
    [InlineData("s=abc; echo ${s:0:", "}", "a[$(echo ran >&3)]", "")]
    [InlineData("v='a[$(echo ran >&3)]'; echo $((16#", "))", "f+v", "")]
    public async Task A_script_calculates_only_with_an_item_that_is_a_number(
        string before, string after, string item, string output)
    {
        Campaign campaign = _folder.Start();
        Activity make = campaign.Step("make").Bash($"touch {Out("x")}");
        campaign.ForEachLine(
            "each",
            make.Output,
            (body, line) => body.Step("s").Bash($"a=(1); exec 3>&1; {before:raw}{line}{after:raw}"));

        CampaignGraph graph = Expander.Grow(await GraphOf(campaign), 1, new ExpansionResult([item]));

        Assert.Equal(output, await OutputOfAsync(graph.Activities[^1]));
    }

    [Fact]
    public async Task Lists_and_outputs_stay_text_after_a_backslash()
    {
        Campaign campaign = _folder.Start(new() { Arguments = ["--v", "%%1.key%%  *"] });
        string typed = campaign.Parameter<string>("v", "");
        string[] none = [];
        Activity make = campaign.Step("make").Bash($"touch {Out("x  y")}");
        campaign.Step("s").Bash($"printf '%s|' \\{typed} \"\\{typed}\" \\{none}{"a  b"} \"\\{none}{"a  b"}\"");
        string built = $"SWARM_WORKINGDIR=/w; printf '%s|' \\{make.Output["x  y"]} \"\\{make.Output["x  y"]}\"";
        campaign.Step("t").Bash(built);

        CampaignGraph graph = await GraphOf(campaign);

        Assert.Equal($@"{typed}|\{typed}|a  b|\a  b|", await OutputOfAsync(graph.Activities[1]));
        Assert.Equal(@"/w/x  y|\/w/x  y|", await OutputOfAsync(graph.Activities[2]));
    }

    [Fact]
    public async Task An_option_is_left_out_with_its_missing_value()
    {
        Campaign campaign = _folder.Start();
        (UserFile? given, UserFile? missing) = (new(_folder.Write("t.bed")), null);
        string[]? none = null;
        campaign.Step("s").Bash($"t {IfGiven("-R", given)}|{IfGiven("-T", missing)}|{IfGiven(missing)}{IfGiven(none)}");

        ActivitySpec spec = (await GraphOf(campaign)).Activities[0];

        Assert.Equal("t -R in/t.bed||", ScriptOf(spec));
        Assert.Equal(["in/t.bed"], spec.Inputs.Select(input => input.Name));
    }

    [Fact]
    public async Task Steps_are_the_kinds_whatever_the_samples_are_called()
    {
        Campaign campaign = _folder.Start();
        foreach (string sample in (string[])["liver", "NA12878", "a/b"])
        {
            campaign.Step("align", sample).Bash($"tool {sample}");
            campaign.Step($"{sample.Length}-merge").Bash("true").InStep("merge");
        }

        Assert.Equal(["align", "merge"], ActivityKinds.Of(await GraphOf(campaign)).All.Select(kind => kind.Name));
    }

    [Fact]
    public async Task Mistakes_are_reported_together_with_their_remedies()
    {
        Campaign campaign = _folder.Start();
        Activity two = campaign.Step("two").Bash($"t {Result("r/a")} {Out("b")}");
        campaign.Step("which").Bash($"cat {two} -R {(string?)null}");
        campaign.Step("again").Bash($"t {Result("r/a")} {Result("../x")}");
        campaign.Step("gone").Bash($"cat {new UserFile(_folder.PathOf("none.fq"))}");
        campaign.Step("plain").Bash("t > " + Out("x"));
        campaign.Step("joined").Bash("cat " + new UserFile(_folder.Write("there")));
        campaign.Step("temporary").Bash($"t {Result("t")}").Intermediate();

        string message = await RefusalOf(campaign);

        Assert.All(
            [
                "'which': its script names 'two', which has several outputs",
                "'which': its script has a value that is null, after '-R'",
                "'again': it saves a result as 'r/a', and so does 'two'",
                "'again': it saves a result as '../x'",
                $"'gone': it reads '{_folder.PathOf("none.fq")}', which does not exist",
                "'plain': its command has a file of",
                "'joined': its command has a file of",
                "'temporary': it saves intermediate outputs",
                "has 8 problems",
            ],
            (string expected) => Assert.Contains(expected, message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Saves_declares_an_output_and_Reads_takes_any_sequence()
    {
        Campaign campaign = _folder.Start();
        Activity[] makers =
        [
            campaign.Step("a").Bash("true").Saves("S1/qc/a.txt").Saves("b.txt", "qc/"),
            campaign.Step("b").Bash("true").Writes("d").Saves("d/x.txt", "x.tsv").SavesIn("./rest/"),
        ];
        campaign.Step("c").Bash("true").Reads(makers.Select(one => one.Output)).Reads([]);
        campaign.Step("d").Bash("true").Reads(makers.Where(_ => true));

        CampaignGraph graph = await GraphOf(campaign);

        Assert.Equal(
            ["a.txt S1/qc/a.txt", "b.txt qc/b.txt", "d/x.txt x.tsv", " rest"],
            graph.Activities.SelectMany(one => one.Results).Select(saved => $"{saved.Output} {saved.Path}"));
        Assert.Equal([2, 1, 0, 0], graph.Activities.Select(one => one.Outputs.Count));
        Assert.Equal([0, 0, 2, 2], graph.Activities.Select(one => one.Inputs.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_path_in_a_sheet_starts_at_its_folder_and_is_read_in_place_by_a_local_run(bool isLocal)
    {
        Campaign campaign = _folder.Start(new() { IsLocal = isLocal });
        string reads = _folder.Write("data/r.fq", "ACGT");
        SampleRow row = campaign.ReadSheet(
            new UserFile(_folder.Write("project/s.csv", "near,far\n../data/r.fq,hpc://data/r2.fq\n")))[0];
        campaign.Step("s").Bash($"t {row.File("near")} {row.File("far")}");

        CampaignGraph graph = await GraphOf(campaign);

        Assert.Equal(
            [(isLocal ? $"file://{reads}" : $".swarm-files{reads}", isLocal), ("hpc://data/r2.fq", false)],
            graph.Activities[0].Inputs.Select(input => (input.Ref.ToString(), input.IsReadOnly)));
        Assert.Equal(isLocal ? [] : [4L], graph.Files.Select(file => file.SizeBytes));
    }

    [Theory]
    [InlineData("id,mass\n,mg\na,1\nb,2\n", "line 2 of the sheet 's.csv' looks like a row of units")]
    [InlineData("id,mass\na,1\nb,2\nTotal,3\n", "line 4 of the sheet 's.csv' looks like a row of totals")]
    [InlineData("id,mass\na,1\nb,2\n,3\n", "line 4 of the sheet 's.csv' looks like a row of totals")]
    [InlineData("id,mass\na,NA\nb,1\nc,2\nd,3\n", null)]
    public async Task A_row_of_units_or_totals_gets_a_warning(string text, string? expected)
    {
        Campaign campaign = _folder.Start();
        _folder.Write("pipeline/s.csv", text);
        campaign.Noop($"rows-{campaign.ReadSheet("s.csv").Count}");

        IReadOnlyList<string> warnings = (await campaign.FreezeAsync(default)).Warnings;

        Assert.Equal(expected is null ? [] : [expected], warnings.Select(warning => warning.Split(',')[0]));
    }

    private static async Task<string> OutputOfAsync(ActivitySpec spec)
    {
        System.Diagnostics.ProcessStartInfo start = new("/bin/bash", ["-c", ScriptOf(spec)])
        {
            RedirectStandardOutput = true,
        };
        foreach ((string name, string value) in spec.Environment)
        {
            start.Environment[name] = value;
        }

        using System.Diagnostics.Process bash = System.Diagnostics.Process.Start(start)!;
        return await bash.StandardOutput.ReadToEndAsync();
    }

    private static string ScriptOf(ActivitySpec spec) => spec.Arguments[0][Campaign.StrictMode.Length..];
}
