using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage;
using Swarm.Core;
using Swarm.Core.State.Triggers;

namespace Swarm.Agent.Triggers;

/// <summary>Runs a <see cref="TriggerDriver"/> for each schedule, and for each folder at this agent.</summary>
internal sealed class TriggerRunner(
    AgentOptions options,
    LocalAgentInfo self,
    AgentFolders folders,
    DataFabric fabric,
    ICoreReader reader,
    LogWriter log,
    UserAuthenticator users,
    TimeProvider time,
    ILogger<TriggerRunner> logger)
{
    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(1);

    private readonly LocalFiles _files =
        new(options.Fabric, folders.Root, new RealPathGuard(folders.Root, self.Capabilities.Allow));

    private readonly string _journals = Path.Combine(folders.Own, "triggers");
    private readonly ConcurrentDictionary<string, (TriggerDriver Driver, Task Running)> _drivers = [];

    /// <summary>What keeps a trigger from firing at this agent, apart from its terms; null if nothing does.</summary>
    internal string? ProblemOf(TriggerRecord trigger) => _drivers.GetValueOrDefault(KeyOf(trigger)).Driver?.Problem;

    /// <summary>What a trigger has not fired; null unless this agent has listed its folder.</summary>
    internal Backlog? BacklogOf(TriggerRecord trigger) => _drivers.GetValueOrDefault(KeyOf(trigger)).Driver?.Backlog;

    /// <summary>The real path of a folder at this agent; null if it does not exist.</summary>
    /// <exception cref="SwarmException">This agent does not let campaigns read it.</exception>
    internal string? Find(DataRef.At folder) => _files.Resolve(folder);

    /// <summary>Follows the triggers until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using PeriodicTimer timer = new(s_period, time);
        try
        {
            bool isStale = true;
            do
            {
                if (await reader.QueryAsync((core, _) => Own(core), cancellationToken) is not { } triggers)
                {
                    continue;
                }

                foreach ((string key, (_, Task running)) in _drivers.Where(one => one.Value.Running.IsCompleted))
                {
                    await running;
                    isStale |= _drivers.TryRemove(key, out _);
                }

                foreach (TriggerRecord trigger in triggers.Where(trigger => !_drivers.ContainsKey(KeyOf(trigger))))
                {
                    TriggerDriver driver =
                        new(trigger, WatcherOf(trigger), fabric.Access, reader, log, users, time, logger);
                    _drivers[KeyOf(trigger)] = (driver, driver.RunAsync(ending.Token));
                }

                isStale = isStale && !TryDeleteOldJournals();
            }
            while (await timer.WaitForNextTickAsync(cancellationToken));
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(_drivers.Values.Select(one => one.Running))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static string KeyOf(TriggerRecord trigger) => $"{trigger.Origin.Digest}.{trigger.Origin.Micros}";

    // Null until this process is a member: before that, it may not have read the whole log.
    private TriggerRecord[]? Own(AgentCore core) => !core.IsWorking ? null
        : [.. core.Queries.Triggers.All.Where(one => one.Terms.Folder is not { } at || at.Place.Agent == options.Name)];

    private FolderWatcher? WatcherOf(TriggerRecord trigger) => trigger.Terms.Folder is not { } folder ? null : new(
        Path.Combine(_journals, KeyOf(trigger)),
        current => _files.Find(folder, current.Owner),
        fabric.Owners,
        fabric.Outside,
        time,
        (path, why) => Log.FileSkipped(logger, trigger.Terms.Name, Printable.Of(path, 200), Printable.Of(why, 400)))
    {
        FileSystemOf = FileSystemKind.Of,
    };

    private bool TryDeleteOldJournals()
    {
        try
        {
            string[] journals = Directory.Exists(_journals) ? Directory.GetFiles(_journals) : [];
            foreach (string journal in journals.Where(path => !_drivers.ContainsKey(Path.GetFileName(path))))
            {
                File.Delete(journal);
            }

            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
