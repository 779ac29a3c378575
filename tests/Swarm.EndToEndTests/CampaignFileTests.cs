using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The content of a campaign file decides what runs.</summary>
[Trait("Tier", "Full")]
public sealed class CampaignFileTests
{
    private static readonly TimeSpan s_buildLimit = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_program_cannot_tell_which_compiler_built_it()
    {
        await using TestHome home = new();

        // Only the SDK adds an id for user secrets, so a program that reads them is left to it.
        string file = home.File("my study.cs", """
            using System.Reflection;
            Assembly self = Assembly.GetEntryAssembly()!;
            Print(string.Join('|', args), 0.5, self.FullName, Type.GetType("Program"), Here());
            Print(AppContext.GetData("EntryPointFilePath"), AppContext.GetData("EntryPointFileDirectoryPath"));
            Print(self.CustomAttributes.Select(a => $"{a}").Where(a => !a.Contains("Secrets")).Order().ToArray());
            Print(new Microsoft.AspNetCore.Http.PathString("/a b"), Environment.CurrentDirectory);
            #if DEBUG && TRACE && NET11_0 && NET8_0_OR_GREATER && NETCOREAPP3_1_OR_GREATER
            string unset = null;
            throw new InvalidOperationException(unset);
            #endif
            void Print(params object?[] values) => Console.WriteLine($"> {string.Join(' ', values)}");
            string Here([System.Runtime.CompilerServices.CallerFilePath] string path = "") => path;
            """);

        string[] builtIn = await PlanAsync([new("DOTNET_HOST_PATH", home.File("absent"))]);
        home.File("global.json", "{}");

        Assert.StartsWith("> a b||c 0.5 my study, Version=1.0.0.0", builtIn[0], StringComparison.Ordinal);
        Assert.Equal(await PlanAsync(TestPrograms.BuildVariables), builtIn);

        async Task<string[]> PlanAsync(KeyValuePair<string, string?>[] variables)
        {
            await using ChildProgram plan = home.Start(
                ["campaign", "plan", file, "--", "a b", "", "c"], [.. variables, new("LANG", "de_DE.UTF-8")]);
            CommandResult result = await plan.WaitAsync(s_buildLimit);
            Assert.Contains($"{file}(8,16): warning CS8600", result.Output + result.Error, StringComparison.Ordinal);
            Assert.Contains($"{file}:line 9", result.Error, StringComparison.Ordinal);
            Assert.Contains("crashed (134)", result.Error, StringComparison.Ordinal);
            return [.. result.Output.Split('\n').Where(line => line.StartsWith('>'))];
        }
    }

    [Theory]
    [InlineData("int Main() => 42;")]
    [InlineData("void Main() => Environment.ExitCode = 42;")]
    [InlineData("async Task Main(string[] a) => Environment.ExitCode = await Task.FromResult(42);")]
    public async Task Any_entry_point_gives_its_exit_code_even_under_the_name_of_the_command(string main)
    {
        await using TestHome home = new();
        string file = home.File("swarm.cs", $"class P {{ static {main} }}");

        Assert.Equal(42, (await home.RunAsync("campaign", "plan", file)).ExitCode);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_campaign_with_agents_and_URLs_is_planned_and_drawn_without_an_agent()
    {
        await using TestHome home = new();
        string file = home.File(
            "campaign.cs",
            """
            var c = new Swarm.Sdk.Campaign("c");
            c.Transfer("copy", from: "hpc://runs/7", to: "dav://127.0.0.1/out");
            await c.DispatchAsync();
            """);

        foreach (string command in (string[])["plan", "graph"])
        {
            CommandResult result = await home.RunAsync("campaign", command, file);
            Assert.Contains("copy", result.AssertSuccess().Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_file_that_is_older_than_its_last_build_by_the_sdk_is_compiled()
    {
        await using TestHome home = new();
        home.File("global.json", "{}");
        foreach (string name in (string[])["discarded", "restored"])
        {
            string file = home.File(
                "campaign.cs",
                $"var c = new Swarm.Sdk.Campaign(\"c\"); c.Noop(\"{name}\"); await c.DispatchAsync();");
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch.AddDays(1));

            await using ChildProgram plan = home.Start(["campaign", "plan", file, "-o", "json"]);

            CommandResult result = await plan.WaitAsync(s_buildLimit);
            Assert.Contains($"\"{name}\"", result.AssertSuccess().Output, StringComparison.Ordinal);
        }
    }
}
