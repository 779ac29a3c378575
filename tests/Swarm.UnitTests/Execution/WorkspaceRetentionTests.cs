using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>Finished elements outlast the failures of other steps, within limits of time and space.</summary>
public sealed class WorkspaceRetentionTests : IDisposable
{
    private const int MebiByte = 1 << 20;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swarm-ut-");
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly AgentFolders _folders;
    private long _freeBytes = 1L << 40;

    public WorkspaceRetentionTests() => _folders = new AgentFolders(_root.FullName);

    private string[] Present =>
        [.. _folders.Workspaces.Select(folder => Path.GetFileName(folder)).Order(StringComparer.Ordinal)];

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void Finished_elements_outlast_other_failures_and_a_restart_but_not_thirty_days()
    {
        (WorkspaceRetention kept, _) = Start();
        kept.Keep(Make(0, hasElements: true));
        kept.Keep(Make(1, hasElements: false));
        kept.Keep(Make(2, hasElements: false));
        Assert.Equal(["0.1", "2.1"], Present);

        Directory.SetLastWriteTimeUtc(FolderOf(0), _time.GetUtcNow().UtcDateTime.AddDays(-29));
        (_, ResumableWorkspaces resumable) = Start();
        resumable.Sweep();
        Assert.Equal(["0.1", "2.1"], Present);

        _time.Advance(TimeSpan.FromDays(2));
        resumable.Sweep();
        Assert.Equal(["2.1"], Present);
    }

    [Fact]
    public void A_workspace_stays_while_an_attempt_takes_it_over_and_goes_afterwards()
    {
        (WorkspaceRetention kept, ResumableWorkspaces resumable) = Start();
        kept.Keep(Make(0, hasElements: true));
        resumable.Claim([IdOf(0)]);
        File.Delete(Path.Combine(FolderOf(0), ActivityContext.ElementsMark));
        kept.Keep(Make(1, hasElements: false));
        resumable.Clear();
        Assert.Equal(["0.1", "1.1"], Present);

        resumable.Release([IdOf(0)]);
        Assert.Equal(["1.1"], Present);
    }

    [Fact]
    public void The_newest_that_fit_into_a_quarter_of_the_space_stay()
    {
        (_, ResumableWorkspaces resumable) = Start();
        for (int index = 0; index < 4; index++)
        {
            resumable.Retire(Make(index, hasElements: true), mayStay: true);
        }

        File.WriteAllBytes(Path.Combine(FolderOf(3), "large"), new byte[2 * MebiByte]);
        _freeBytes = 2 * MebiByte;
        resumable.Sweep();

        Assert.Equal(["1.1", "2.1"], Present);
    }

    [Fact]
    public void An_agent_that_keeps_no_workspaces_keeps_no_elements()
    {
        Start(maxKept: 0).Kept.Keep(Make(0, hasElements: true));

        Assert.Empty(Present);
    }

    private static ActivityId IdOf(int index) => new(CampaignId.Parse("c"), index);

    private string FolderOf(int index) => _folders.Run(IdOf(index), Attempt.First);

    private string Make(int index, bool hasElements)
    {
        string folder = Directory.CreateDirectory(FolderOf(index)).FullName;
        File.WriteAllBytes(Path.Combine(folder, hasElements ? ActivityContext.ElementsMark : "evidence"), []);
        return folder;
    }

    private (WorkspaceRetention Kept, ResumableWorkspaces Resumable) Start(int maxKept = 1)
    {
        using RunRecords records = new(_folders);
        ResumableWorkspaces resumable = new(() => _freeBytes, _time);
        ExecutionOptions options = new() { MaxKeptWorkspaces = maxKept };
        return (new WorkspaceRetention(options, _folders, records, resumable, new(_folders, _time), _time), resumable);
    }
}
