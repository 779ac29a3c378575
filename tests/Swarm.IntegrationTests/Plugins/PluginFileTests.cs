using System.Diagnostics;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>Plugins loaded from files and run by an agent's runner.</summary>
public sealed class PluginFileTests : IAsyncLifetime
{
    private readonly TempFolder _files = new();
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task The_documented_example_is_a_working_plugin()
    {
        TestSite site = Add("greet", DocExample.Of("greet"));
        PluginReport report = await _net.Plugins[0].ReportAsync(CancellationToken.None);
        OutputManifest made = await site.Succeed(Orders.Single(Greeting(("who", "swarm"))));

        Assert.Equal((true, "1.0"), (report.IsUsable, report.Version));
        Assert.Equal("writes a greeting", _net.Plugins[0].Description);
        Assert.Equal("who=NAME: whom it greets", Assert.Single(report.Offers));
        Assert.Equal("hello swarm\n".Length, made.TotalBytes);
        ActivityOutcome.Failed refused = await site.Fail(Orders.Single(Greeting(("who", ""))));
        Assert.Equal((ErrorCode.PluginRefused, "say whom to greet"), (refused.Code, refused.Message));
    }

    [Theory]
    [InlineData("kill -9 $$", ErrorCode.PluginFailed, "signal 9")]
    [InlineData("head -c 300000 /dev/urandom", ErrorCode.PluginFailed, "did not report a result")]
    [InlineData("yes '{\"done\":' | head -c 3000000", ErrorCode.PluginFailed, "did not report a result")]
    [InlineData("echo '{\"done\":true}'; echo oh >&2; exit 3", ErrorCode.PluginFailed, "code 3; last output: oh")]
    [InlineData("echo '{\"failed\":\"no beam\",\"code\":\"TransferFailed\"}'", ErrorCode.TransferFailed, "no beam")]
    [InlineData("echo '[1]'; echo '{\"failed\":\"no beam\",\"code\":\"None\"}'", ErrorCode.PluginFailed, "no beam")]
    [InlineData("trap '' TERM; while :; do sleep 1; done", ErrorCode.TimedOut, "limit of 1 s")]
    [Trait("Tier", "Full")]
    public async Task A_misbehaving_program_fails_only_its_attempt(string line, ErrorCode code, string expected)
    {
        TestSite site = Add("bad", $"#!/bin/bash\n{line}\n");
        Task<ActivityOutcome.Failed> bad = site.Fail(Orders.Single(new ActivitySpec
        {
            Name = "bad",
            Plugin = "bad",
            TimeLimit = TimeSpan.FromSeconds(code == ErrorCode.TimedOut ? 1 : 60),
        }));
        await site.Succeed(Orders.Single(Orders.Sh("good", "echo 1 > x", "x")));
        ActivityOutcome.Failed failed = await bad;

        Assert.Equal(code, failed.Code);
        Assert.Contains(expected, failed.Message, StringComparison.Ordinal);
        Assert.False((await _net.Plugins[0].ReportAsync(CancellationToken.None)).IsUsable);
    }

    [Fact]
    public async Task Progress_is_reported_while_a_program_runs()
    {
        string gate = _files.Below("gate");
        TestSite site = Add("slow", $$"""
            #!/bin/bash
            echo '{"progress":"1 of 2","fraction":0.5}'
            while [ ! -e {{gate}} ]; do sleep 0.1; done
            echo '{"done":true}'
            """);
        Task<OutputManifest> run = site.Succeed(Orders.Single(new ActivitySpec { Name = "slow", Plugin = "slow" }));
        await Testbed.Until.HoldsAsync(
            () => site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen => seen.Report.Note == "50 %: 1 of 2"),
            TimeSpan.FromMinutes(2),
            "the progress is reported");

        await File.WriteAllTextAsync(gate, "");
        await run;
    }

    [Fact]
    public async Task An_assembly_is_loaded_in_its_own_context()
    {
        IActivityPlugin plugin = Assert.Single(PluginFile.Load(typeof(GreetPlugin).Assembly.Location));
        _net.Plugins.Add(plugin);
        RunOrder order = Orders.Single(Greeting());
        TestSite site = _net.Add("alpha");
        await site.Succeed(order);

        Assert.NotSame(typeof(GreetPlugin), plugin.GetType());
        Assert.Equal("hello world\n", site.Read($"campaigns/{order.Activity.Campaign}/greet/greeting.txt"));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task The_documented_project_builds_a_plugin_assembly()
    {
        const string Page = "src/Swarm.Plugins/README.md";
        _files.Write("Greet.cs", DocExample.Of(Page, "csharp", "public sealed class GreetPlugin"));
        _files.Write("Greet.csproj", DocExample.Of(Page, "xml", "<Project"));
        ProcessStartInfo start = new(
            "dotnet",
            [
                "build", _files.Below("Greet.csproj"), "-o", _files.Below("out"), "-nodeReuse:false",
                "-p:UseSharedCompilation=false", $"-p:Swarm={AppContext.BaseDirectory}",
            ])
        {
            RedirectStandardOutput = true,
        };
        using Process build = Process.Start(start)!;
        string buildOutput = await build.StandardOutput.ReadToEndAsync();
        await build.WaitForExitAsync();
        Assert.True(build.ExitCode == 0, buildOutput);

        Assert.Equal("greet", Assert.Single(PluginFile.Load(_files.Below("out/Greet.dll"))).Name);
    }

    [Fact]
    public void An_assembly_for_another_contract_is_refused()
    {
        Assert.Equal(new Version(2, 0, 0, 0), typeof(IActivityPlugin).Assembly.GetName().Version);
        Assert.Contains(
            "build it again", Assert.Throws<SwarmException>(() => PluginFile.Load(BuiltFor(contract: 1))).Message);
        string later = BuiltFor(contract: 3);
        Assert.Equal(
            $"the plugin '{later}' cannot be used: it was built for plugin contract 3, and this agent has 2; "
            + "update the agent",
            Assert.Throws<SwarmException>(() => PluginFile.Load(later)).Message);
    }

    [Fact]
    public void A_file_that_is_not_a_plugin_is_refused_with_the_reason()
    {
        Assert.Contains("no such file", Refusal(_files.Below("nothing")), StringComparison.Ordinal);
        Assert.Contains("chmod +x", Refusal(_files.Write("plain", "x")), StringComparison.Ordinal);
        Assert.Contains("cannot be used", Refusal(_files.Write("broken.dll", "x")), StringComparison.Ordinal);
        Assert.Contains("no public class", Refusal(typeof(FactAttribute).Assembly.Location), StringComparison.Ordinal);

        static string Refusal(string path) =>
            Assert.Throws<SwarmException>(() => PluginFile.Load(path)).Message;
    }

    // Patches the contract version in a copy of this assembly. An assembly reference starts with its major version.
    private string BuiltFor(byte contract)
    {
        byte[] image = File.ReadAllBytes(typeof(GreetPlugin).Assembly.Location);
        using PEReader file = new([.. image]);
        MetadataReader reader = file.GetMetadataReader();
        int row = reader.AssemblyReferences.TakeWhile(one =>
            reader.GetString(reader.GetAssemblyReference(one).Name) != typeof(IActivityPlugin).Assembly.GetName().Name)
            .Count();
        image[file.PEHeaders.MetadataStartOffset + reader.GetTableMetadataOffset(TableIndex.AssemblyRef)
            + (row * reader.GetTableRowSize(TableIndex.AssemblyRef))] = contract;
        string path = _files.Below($"contract{contract}.dll");
        File.WriteAllBytes(path, image);
        return path;
    }

    private TestSite Add(string name, string script)
    {
        _net.Plugins.AddRange(PluginFile.Load(_files.Write(name, script, executable: true)));
        return _net.Add("alpha");
    }

    private static ActivitySpec Greeting(params (string Name, string Value)[] options) => new()
    {
        Name = "greet",
        Plugin = "greet",
        Outputs = [DataRef.Parse("greeting.txt")],
        Options = options.ToDictionary(option => option.Name, option => option.Value),
    };
}
