using Swarm.Sdk;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>A file that a function would find in the user's folder gets a warning unless it is sent.</summary>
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
    [InlineData("""Call(() => File.Exists("config.json"))""", "has 'config.json' as a string")]
    [InlineData("""Call(() => new FileInfo("./config.json").Exists)""", "has './config.json'")]
    [InlineData("""Call(() => File.ReadAllText(name))""", "has 'config.json'")]
    [InlineData("""Map(["x", "data/s1.csv"], p => File.ReadAllText(p))""", "has 'data/s1.csv'")]
    [InlineData("""Call(all => File.ReadAllText(all[0]), Enumerable.Repeat(name, 999).ToArray())""", "'config.json'")]
    [InlineData("""Call(n => File.ReadAllText($"data/s{n}.csv"), 1)""", "has 'data/s'")]
    [InlineData("""Call(() => System.Diagnostics.Process.Start("sh", "-c 'wc <config.json'").Id)""", "'config.json'")]
    [InlineData("""Call(() => file.FullName + Directory.GetFiles(".").Length)""", "Directory.GetFiles in 'lambda'")]
    [InlineData("""Call(n => Has($"conf{n}.json"), 1)""", "with File.Exists in 'Has'")]
    [InlineData("""Call(() => File.ReadLines(file.FullName).Count(File.Exists))""", "with File.Exists")]
    [InlineData("""Call(Try, 1)""", "with File.ReadAllText in 'Try'")]
    [InlineData("""Call(n => name + n + "data", 1)""", null)]
    [InlineData("""Call(() => File.Exists("checkpoint") || File.Exists("/etc/passwd"))""", null)]
    [InlineData("""Call(async () => Has(file.FullName + ".idx") && await HasLater(folder.Path))""", null)]
    [InlineData("""Call(() => Directory.GetFiles(folder.Path, "*.csv").Sum(p => File.ReadAllText(p).Length))""", null)]
    [InlineData("""Call(() => { File.WriteAllText("config.json", "x"); return new FileInfo("config.json"); })""", null)]
    [InlineData("""Call(n => File.WriteAllText(report.Path, File.ReadAllText($"{n}.tmp")), 1)""", null)]
    public async Task A_path_that_is_not_that_of_a_sent_file_is_named(string call, string? warning)
    {
        Campaign campaign = _programs.Run($"{Start} _ = c.Step(\"a\").{call};").Campaign;

        IReadOnlyList<string> warnings = (await campaign.FreezeAsync(default)).Warnings;

        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.Contains(warning ?? "", string.Concat(warnings));
    }
}
