using System.Diagnostics;
using Swarm.Model;
using Swarm.Plugins.Map;
using Swarm.Sdk;
using Xunit;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.UnitTests.Sdk;

/// <summary>Any legal file name survives interpolation of an output into a command line.</summary>
[Obsolete("Calls what stored programs call")]
public sealed class OutputMentionTests
{
    private readonly Campaign _campaign = new("c");

    public static TheoryData<string> Names { get; } =
    [
        "run (1).txt", "Größe 样本.txt", "5'utr.txt", "chr1:10_C>T.txt", "well#3.txt", "50%20.txt", "plate[A1].txt",
        "-n.txt", "dose=5.txt", "a\"$(exit 1)`;*\\.txt", "a{index}{b}.txt", "50%20 x.txt",
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_name_is_one_argument_and_one_input(string name)
    {
        Output file = _campaign.Run("make", "true").Writes(name).Output[name];
        _campaign.Run("run", "cat", $"{file}", $"--in={file}");
        _campaign.Shell("line", $"cat {file} --in={file}");
        _campaign.Shell("quoted", $"cat '{file}' \"--in={file}\"");
        _campaign.Map("map", $"cat {file} --in={file}").ForEach(1);
        _campaign.Run("reads", "cat", $"{file}", $"--in={file}").Reads($"{file}");

        IReadOnlyList<ActivitySpec> activities = await FreezeAsync();

        DataRef.Output reference = new("make", name);
        Assert.All(activities.Skip(1), reader =>
        {
            Assert.Equal(["cat", $"{reference}", $"--in={reference}"], reader.Arguments);
            Assert.Equal(new ActivityInput(reference, name), Assert.Single(reader.Inputs));
        });
        List<string> problems = [];
        Assert.Equal(
            [$"/w/{name}", "0"], ElementTable.Read(activities[4], problems).Fill([$"/w/{name}", "{index}"], 0));
        Assert.Empty(problems);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_shell_gets_the_path_in_every_kind_of_quoting(string name)
    {
        Output whole = _campaign.Run("make", "true").Writes(name).Output;
        Output file = whole[name];
        _campaign.Bash("read", $"""
            # it's {file}
            printf '%s\n' {file} "{file}" '{file}' $'{file}' "$(printf %s {file})" "`printf %s {file}`" {whole}
            cat <<END
            {file}
            END
            cat <<< {file}
            """);

        ActivitySpec reader = (await FreezeAsync())[1];

        ProcessStartInfo start = new("/bin/bash", ["-c", reader.Arguments[0]]) { RedirectStandardOutput = true };
        foreach ((string variable, string value) in reader.Environment.Append(new("SWARM_WORKINGDIR", "/my work")))
        {
            start.Environment[variable] = value;
        }

        using Process shell = Process.Start(start)!;
        Assert.Equal(
            string.Concat(Enumerable.Repeat($"/my work/{name}\n", 9)), await shell.StandardOutput.ReadToEndAsync());
        await shell.WaitForExitAsync();
    }

    [Fact]
    public async Task Mentions_that_worked_in_the_first_release_keep_their_arguments_and_inputs()
    {
        Output whole = _campaign.Run("make", "true").Writes("a b.txt", "样本.txt", "my.py").Output;
        _campaign.Run("covered", "cat", $"{whole["a b.txt"]}").Reads(whole);
        _campaign.Run("leading", "cat", $"{whole["样本.txt"]}");
        _campaign.Map("placeholder", $"cat {whole["{x}.txt"]}").ForEach("x", ["a"]);

        IReadOnlyList<ActivitySpec> readers = [.. (await FreezeAsync()).Skip(1)];

        Assert.Equal(
            ["activity://make/a b.txt", "activity://make/样本.txt", "activity://make/{x}.txt"],
            readers.Select(reader => reader.Arguments[1]));
        Assert.All(readers, reader => Assert.Equal("activity://make", Assert.Single(reader.Inputs).Ref.ToString()));
    }

    [Fact]
    public async Task Two_mentioned_files_of_one_name_get_different_paths()
    {
        Output[] files = [.. "ab".Select(name => _campaign.Run($"{name}", "true").Writes("x.txt").Output["x.txt"])];
        _campaign.Bash("compare", $"diff {files[0]} {files[1]}");

        ActivitySpec reader = (await FreezeAsync())[2];

        Assert.Equal(["x.txt", "input-2/x.txt"], reader.Inputs.Select(input => input.Name));
        Assert.Equal("input-2/x.txt", reader.Environment["SWARM_INPUT_2"]);
    }

    [Theory]
    [InlineData("my fit.py")]
    [InlineData("样本.py")]
    public async Task A_script_with_an_odd_name_is_read_once(string name)
    {
        _campaign.Python("run", _campaign.Run("make", "true").Writes(name).Output[name]);

        Assert.Equal(name, Assert.Single((await FreezeAsync())[1].Inputs).Name);
    }

    [Fact]
    public async Task A_mention_that_no_shell_would_expand_is_refused()
    {
        Activity make = _campaign.Run("make", "true").Writes("x");
        _campaign.Bash("document", $"cat <<'END'\n{make.Output["x"]}\nEND");
        _campaign.Shell("python", $"open('{make.Output["x"]}')", shell: "/usr/bin/python3");
        _campaign.Run("outside", "cat", $"{make.Output["../x y"]}");

        CampaignInvalidException wrong = await Assert.ThrowsAsync<CampaignInvalidException>(FreezeAsync);

        Assert.Equal(["document", "python", "outside"], wrong.Problems.Select(problem => problem.Activity));
    }

    private async Task<IReadOnlyList<ActivitySpec>> FreezeAsync() =>
        (await _campaign.FreezeAsync(CancellationToken.None)).Graph.Activities;
}
