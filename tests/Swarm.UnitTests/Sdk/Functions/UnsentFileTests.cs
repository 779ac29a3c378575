using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>A file that a function would find in the user's folder is sent, or gets a warning.</summary>
[Collection(nameof(ProcessSettings))]
public sealed class UnsentFileTests : IDisposable
{
    private const string Start = """
        var (file, folder) = (new FileInfo("list.txt"), new UserFile(Path.GetFullPath("data")));
        var (name, report) = ("config.json", StepFile.Result("report.txt"));
        static bool Has(string path) => File.Exists(path);
        static async Task<bool> HasLater(string path) => await Task.FromResult(File.Exists(path));
        static string Try(int n) { try { return File.ReadAllText($"{n}"); } catch (IOException) { return ""; } }
        """;

    private readonly CompiledCampaigns _programs = new();
    private readonly string _before = Environment.CurrentDirectory;

    public UnsentFileTests()
    {
        Environment.CurrentDirectory = Directory.CreateDirectory(Path.Combine(_programs.Root, "work")).FullName;
        Directory.CreateDirectory("data");
        Array.ForEach(["config.json", "list.txt", "report.txt", "data/s1.csv"], name => File.WriteAllText(name, ""));
    }

    public void Dispose()
    {
        Environment.CurrentDirectory = _before;
        _programs.Dispose();
    }

    [Theory]
    [InlineData("""Call(() => File.Exists("config.json"))""", "config.json")]
    [InlineData("""Call(() => new FileInfo("./config.json").Exists)""", "config.json")]
    [InlineData("""Call(() => File.ReadAllText(name))""", "config.json")]
    [InlineData("""Call(p => File.Exists(p), name)""", "config.json")]
    [InlineData("""Call<string, string>(File.ReadAllText, name)""", "config.json")]
    [InlineData("""Map(["x", "data/s1.csv"], p => File.ReadAllText(p))""", "data/s1.csv")]
    [InlineData("""Call(all => File.ReadAllText(all[0]), Enumerable.Repeat(name, 999).ToArray())""", "config.json")]
    [InlineData("""Call(d => File.ReadAllText(d.Keys.First()), new[] { name }.ToDictionary(k => k, k => 1))""",
        "config.json")]
    [InlineData("""Call(p => File.WriteAllText(report.Path, File.ReadAllText(p)), name)""", "config.json")]
    [InlineData("""Call(n => File.ReadAllText($"data/s{n:D}.csv"), 1)""", "data/s1.csv")]
    [InlineData("""Call(n => File.ReadAllText("data/s" + n + ".csv"), 1)""", "data/s1.csv")]
    [InlineData("""Call(n => File.ReadAllText(Path.Combine("data", n)) + "data/s1.csv", "s1.csv")""", "data")]
    [InlineData("""Call(() => Directory.GetFiles("data/").Length)""", "data")]
    [InlineData("""Call(() => System.Diagnostics.Process.Start("sh", "-c 'wc <config.json'").Id)""", "config.json")]
    [InlineData("""Call(async p => Directory.GetFiles(p).Length + await Task.FromResult(1), "data")""", "data")]
    [InlineData("""Call(one => File.Exists(one.Path), new Job(name))""", "config.json")]
    [InlineData("""Call(n => name + n + "data", 1)""", "")]
    [InlineData("""Call(() => File.ReadAllText("report.txt") + report.Path)""", "")]
    [InlineData("""Call(() => { File.WriteAllText("config.json", "x"); return new FileInfo("config.json"); })""", "")]
    public async Task A_file_that_a_string_names_is_staged_at_that_path(string call, string path)
    {
        FrozenCampaign frozen = await _programs.Run($"{Start} _ = c.Step(\"a\").{call};", "record Job(string Path);")
            .Campaign.FreezeAsync(default);

        Assert.Empty(frozen.Warnings);
        Assert.Equal(
            path is "" ? [] : [(path, UserFiles.ReferenceTo(Path.GetFullPath(path)))],
            frozen.Graph.Activities.SelectMany(one => one.Inputs).Where(one => one.Name[0] != '.')
                .Select(one => (one.Name, $"{one.Ref}")));
    }

    [Fact]
    public async Task A_folder_that_a_call_lists_also_goes_to_the_calls_that_open_its_names()
    {
        Campaign campaign = _programs.Run("""
            var first = c.Step("first").Call(all => all[0], c.Step("list").Call(() => Directory.GetFiles("data")));
            var size = c.Step("read").Call(path => File.ReadAllText(path).Length, first);
            _ = c.Step("other").Call(n => File.ReadAllText($"{n}"), size);
            """).Campaign;

        Assert.Equal(
            ["list", "read"],
            (await campaign.FreezeAsync(default)).Graph.Activities
                .Where(spec => spec.Inputs.Any(input => input.Name == "data")).Select(spec => spec.Name).Order());
    }

    [Fact]
    public async Task A_folder_with_a_cycle_of_links_gets_a_warning()
    {
        Array.ForEach(["data/a", "data/b"], link => Directory.CreateSymbolicLink(link, "."));

        Campaign campaign = _programs.Run("""_ = c.Step("a").Call(() => Directory.GetFiles("data"));""").Campaign;

        Assert.Contains("'data' as a string", Assert.Single((await campaign.FreezeAsync(default)).Warnings));
    }

    [Fact]
    public async Task A_named_file_must_not_change_after_its_step_is_added()
    {
        Campaign campaign = _programs.Run("""
            _ = c.Step("a").Call(() => File.ReadAllText("list.txt"));
            File.WriteAllText("list.txt", "later");
            """).Campaign;

        Assert.Contains(
            "its file 'list.txt' has changed",
            (await Assert.ThrowsAsync<CampaignInvalidException>(() => campaign.FreezeAsync(default))).Message);
    }

    [Theory]
    [InlineData("""Call(p => File.ReadAllText(p), "ROOT/data/s1.csv")""")]
    [InlineData("""Call(p => Directory.GetFiles(p).Length, "ROOT/data")""")]
    [InlineData("""Call(n => File.ReadAllText($"ROOT/data/s{n}.csv"), 1)""")]
    public async Task The_key_has_the_content_at_an_absolute_path(string call)
    {
        string program = $"_ = c.Step(\"a\").{call.Replace("ROOT", Environment.CurrentDirectory)};";

        string[] keys = [await KeyAfterAsync("a"), await KeyAfterAsync("a"), await KeyAfterAsync("b")];

        Assert.Equal((true, false), (keys[0] == keys[1], keys[1] == keys[2]));

        async Task<string> KeyAfterAsync(string content)
        {
            await File.WriteAllTextAsync("data/s1.csv", content);
            return CallKey.Of((await _programs.Run(program).Campaign.FreezeAsync(default)).Graph.Activities[0])!.Values;
        }
    }

    [Theory]
    [InlineData("""Call(() => file.LastWriteTime)""", "asks for the time of a file")]
    [InlineData("""Call(() => Environment.GetEnvironmentVariable("SET_ONLY_HERE"))""", "the variable SET_ONLY_HERE")]
    public async Task A_function_that_would_see_another_value_is_refused(string call, string reason)
    {
        Environment.SetEnvironmentVariable("SET_ONLY_HERE", "1");
        Campaign campaign = _programs.Run($"{Start} _ = c.Step(\"a\").{call};").Campaign;

        Assert.Contains(
            reason, (await Assert.ThrowsAsync<CampaignInvalidException>(() => campaign.FreezeAsync(default))).Message);
    }

    [Theory]
    [InlineData("""Call(() => File.ReadAllText("../work/config.json"))""", "is not sent; to read it, pass a UserFile")]
    [InlineData("""Call(p => File.WriteAllText(p, ""), Path.GetFullPath(name))""", "it; to write it, make a Result(")]
    [InlineData("""Call(() => file.FullName + Directory.GetFiles(".").Length)""", "GetFiles in a lambda in 'Main'")]
    [InlineData("""Call(n => Has($"conf{n}.json"), 1)""", "with File.Exists in 'Has'")]
    [InlineData("""Call(() => File.ReadLines(file.FullName).Count(File.Exists))""", "with File.Exists")]
    [InlineData("""Call(Try, 1)""", "with File.ReadAllText in 'Try'")]
    [InlineData("""Call(() => File.Exists("checkpoint") || File.Exists("/etc/passwd"))""", null)]
    [InlineData("""Call(async () => Has(file.FullName + ".idx") && await HasLater(folder.Path))""", null)]
    [InlineData("""Call(() => Directory.GetFiles(folder.Path, "*.csv").Sum(p => File.ReadAllText(p).Length))""", null)]
    [InlineData("""Call(n => File.WriteAllText(report.Path, File.ReadAllText($"{n}.tmp")), 1)""", null)]
    public async Task A_path_that_is_not_that_of_a_sent_file_is_named(string call, string? warning)
    {
        Campaign campaign = _programs.Run($"{Start} _ = c.Step(\"a\").{call};").Campaign;

        IReadOnlyList<string> warnings = (await campaign.FreezeAsync(default)).Warnings;

        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.Contains(warning ?? "", string.Concat(warnings));
    }
}
