using Google.Protobuf;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Workers.Pool;

/// <summary>The agent's worker groups: those of its configuration, and after them those that commands added.</summary>
internal sealed class GroupStore
{
    private readonly WorkerOptions _configured;
    private readonly Lock _writing = new();
    private readonly string _path;

    /// <exception cref="SwarmException">The file is damaged.</exception>
    public GroupStore(AgentOptions options)
    {
        (_configured, Current) = (options.Workers, options.Workers);
        _path = Path.Combine(options.State, "workers", "groups");
        try
        {
            Use([
                .. V1.StoredWorkerGroups.Parser.ParseFrom(File.Exists(_path) ? File.ReadAllBytes(_path) : []).Groups
                    .Where(one => !IsConfigured(one.Name)).Select(one => GroupCodec.Apply(one, new())),
            ]);
        }
        catch (InvalidProtocolBufferException damaged)
        {
            throw new SwarmException(
                ErrorCode.NotReady, $"the worker groups are damaged: remove '{_path}', and add them again", damaged);
        }
    }

    /// <summary>The settings with all groups, also those that are being removed.</summary>
    internal WorkerOptions Current { get; private set; }

    /// <inheritdoc cref="WorkerOptions.Offer"/>
    internal WorkerOffer? Offer => (Current with { Groups = [.. Current.Groups.Where(one => !one.IsRemoved)] }).Offer;

    internal Signal Changed { get; } = new();

    private WorkerGroupOptions[] Added => [.. Current.Groups.Skip(_configured.Groups.Count)];

    internal bool IsConfigured(string name) => _configured.Groups.Any(one => one.Name == name);

    internal WorkerGroupOptions? Find(string name) => Current.All.FirstOrDefault(one => one.Name == name);

    /// <summary>Adds a group, or replaces the one of its name.</summary>
    internal void Put(WorkerGroupOptions group) =>
        Save(all => all.Select(one => one.Name == group.Name ? group : one).Append(group).Distinct());

    /// <summary>Forgets a removed group, unless it has been added again.</summary>
    internal void Forget(string name) => Save(all => all.Where(one => one.Name != name || !one.IsRemoved));

    private void Save(Func<WorkerGroupOptions[], IEnumerable<WorkerGroupOptions>> change)
    {
        lock (_writing)
        {
            WorkerGroupOptions[] added = [.. change(Added)];
            V1.StoredWorkerGroups stored = new() { Groups = { added.Select(GroupCodec.Write) } };
            DurableFile.CreateFolder(Path.GetDirectoryName(_path)!);
            DurableFile.Put(_path, stored.ToByteArray(), overwrite: true);
            Use(added);
        }

        Changed.Raise();
    }

    // An agent that submits batch jobs is on a login node. The removal of a group must not bring its work there.
    private void Use(WorkerGroupOptions[] added) => Current = _configured with
    {
        Groups = [.. _configured.Groups, .. added],
        Only = Current.Only || added.Any(one => !one.IsRemoved),
    };
}
