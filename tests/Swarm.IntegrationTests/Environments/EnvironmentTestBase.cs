using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Batch;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>Agents with a scripted PBS, and activities that write the file <c>x</c>.</summary>
public abstract class EnvironmentTestBase : IAsyncLifetime
{
    protected EnvironmentTestBase()
    {
        foreach ((string name, string script) in ScriptedBatch.Commands)
        {
            Folder.Write($"batch/{name}", script + "\n", executable: true);
        }

        Net.Variables["PATH"] = $"{Folder.Below("batch")}:{Environment.GetEnvironmentVariable("PATH")}";
    }

    private protected TempFolder Folder { get; } = new();

    private protected TestNet Net { get; } = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Net.DisposeAsync();
        Folder.Dispose();
    }

    private protected static ActivitySpec Line(string plugin, string line, params (string, string)[] options) =>
        Orders.Spec(plugin, ["sh", "-c", line], "x", options);

    private protected static RunOrder Of(string owner, ActivitySpec spec) =>
        Orders.Single(spec) with { Owner = new CampaignOwner(owner, []) };

    private protected static Task<string> RunAsync(TestSite site, ActivitySpec spec) =>
        RunAsync(site, Orders.Single(spec));

    private protected static async Task<string> RunAsync(TestSite site, RunOrder order)
    {
        await site.Succeed(order);
        return site.Read($"campaigns/{order.Activity.Campaign}/make/x").TrimEnd();
    }

    private protected static RunResult ResultOf(TestSite site, RunOrder order) =>
        site.Seen.OfType<AgentInput.RunEnded>().Last(one => one.Result.Activity == order.Activity).Result;

    private protected static RunFigures FiguresOf(TestSite site, RunOrder order) =>
        Assert.IsType<ActivityOutcome.Succeeded>(ResultOf(site, order).Outcome).Figures;

    /// <summary>Why a resumed campaign would run a finished activity again; empty if it reuses the result.</summary>
    private protected static async Task<string> ResumeAsync(TestSite site, RunOrder order)
    {
        RunResult result = ResultOf(site, order);
        OutputManifest outputs = Assert.IsType<ActivityOutcome.Succeeded>(result.Outcome).Outputs;
        ActivityOutcome outcome = await site.Start(Orders.Single(order.Spec) with
        {
            Reuse = new ReuseCandidate(order.Activity, order.Attempt, outputs, result.Provenance!),
        });
        return outcome is ActivityOutcome.Succeeded ? "" : Assert.IsType<ActivityOutcome.Released>(outcome).Message;
    }

    private protected string WritePrivate(string name, string text)
    {
        string path = Folder.Write(name, text);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return path;
    }
}
