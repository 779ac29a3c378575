using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>The locale of a host, its batch nodes and its profile does not reach activities.</summary>
public sealed class LocaleTests : EnvironmentTestBase
{
    private const string Show = "echo $(env | grep -E '^(LANG|LC_)' | sort) > x";

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Jobs_and_modules_keep_the_locale_of_the_activity()
    {
        Net.Variables["LC_NUMERIC"] = "de_DE.UTF-8";
        Folder.Write("modules/init/bash", "export LANG=de_DE LC_ALL=POSIX; module() { export LOADEDMODULES=$2; }");
        TestSite site = Net.Add("alpha", new ExecutionOptions { Modules = new() { Home = Folder.Below("modules") } });
        ActivitySpec loading = Orders.Spec("pbs", ["bash", "-c", $"module load beam; {Show}"], "x") with
        {
            Environment = new Dictionary<string, string> { ["LC_COLLATE"] = "C" },
        };

        string[] seen = await Task.WhenAll(
            RunAsync(site, Line("pbs", Show)),
            RunAsync(site, Line("shell", Show, ("environment.modules", "beam"))),
            RunAsync(site, loading));

        Assert.Equal(["LANG=C.UTF-8", "LANG=C.UTF-8", "LANG=C.UTF-8 LC_COLLATE=C"], seen);
    }

    [Theory]
    [InlineData("OTHER", "C.UTF-8")]
    [InlineData("LANG", "de_DE")]
    public void Tools_get_the_locale_only_on_request_and_no_relative_folder(string passed, string expected)
    {
        Dictionary<string, string> host = new() { ["LANG"] = "de_DE", ["LC_ALL"] = "de_DE", ["PATH"] = ":.:b:/bin:" };

        Assert.Equal(
            new Dictionary<string, string> { ["LANG"] = expected, ["PATH"] = "/bin" },
            RunEnvironment.SelectForTools(host, new ExecutionOptions { PassEnvironment = [passed] }));
    }
}
