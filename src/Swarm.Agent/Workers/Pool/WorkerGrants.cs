using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Workers;

namespace Swarm.Agent.Workers.Pool;

/// <summary>The tokens that this agent has made, as one file each in its state folder.</summary>
internal sealed class WorkerGrants
{
    private readonly ConcurrentDictionary<string, WorkerGrant> _grants = [];
    private readonly Lock _writing = new();
    private readonly WorkerAuthority _authority;
    private readonly string _folder;

    /// <exception cref="SwarmException">A record is damaged.</exception>
    public WorkerGrants(AgentOptions options, LocalAgentInfo self, WorkerAuthority authority, TimeProvider time)
    {
        (_authority, _folder, Address) = (authority, Path.Combine(options.State, "workers"), self.Endpoint);
        foreach (WorkerGrant grant in (Directory.Exists(_folder) ? Directory.GetFiles(_folder, "w*.json") : [])
            .Select(Read))
        {
            _grants[grant.Id] = grant;
            if (grant.Expires < time.GetUtcNow().AddDays(-30))
            {
                Remove(grant.Id);
            }
        }
    }

    /// <summary>The address that new tokens name.</summary>
    internal string Address { get; }

    internal IEnumerable<WorkerGrant> All => _grants.Values;

    internal WorkerGrant? Find(string id) => _grants.GetValueOrDefault(id);

    internal WorkerGrant? Find(Digest key) =>
        key.ToString() is var text && Find(WorkerGrant.IdOf(text)) is { } grant && grant.Key == text ? grant : null;

    /// <summary>Makes a token on some terms, whose key is ignored.</summary>
    internal (string Token, WorkerGrant Grant) Add(WorkerGrant terms)
    {
        (string token, Digest key) = _authority.NewToken(Address);
        return (token, Save(terms with { Key = key.ToString() }));
    }

    /// <returns>Null if it has been removed.</returns>
    internal WorkerGrant? Update(string id, Func<WorkerGrant, WorkerGrant> change)
    {
        lock (_writing)
        {
            return Find(id) is not { } old ? null : change(old) is var changed && changed != old ? Save(changed) : old;
        }
    }

    internal void Remove(string id)
    {
        lock (_writing)
        {
            if (Find(id) is not null)
            {
                // A durable rename, so that no power cut brings a revoked token back.
                DurableFile.Rename(PathOf(id), PathOf(id) + ".ended");
                _grants.TryRemove(id, out _);
                File.Delete(PathOf(id) + ".ended");
            }
        }
    }

    private static WorkerGrant Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), WorkerPoolJson.Default.WorkerGrant) is
            { Key.Length: 2 * Digest.SizeBytes, Group: not null, Owner: not null } grant
                ? grant : throw new JsonException();
        }
        catch (JsonException damaged)
        {
            throw new SwarmException(
                ErrorCode.NotReady, $"the record of a worker token is damaged: remove '{path}'", damaged);
        }
    }

    private string PathOf(string id) => Path.Combine(_folder, $"{id}.json");

    private WorkerGrant Save(WorkerGrant grant)
    {
        DurableFile.Replace(PathOf(grant.Id), JsonSerializer.Serialize(grant, WorkerPoolJson.Default.WorkerGrant));
        return _grants[grant.Id] = grant;
    }
}

[JsonSerializable(typeof(WorkerGrant))]
[JsonSerializable(typeof(Dictionary<string, double[]>), TypeInfoPropertyName = "CoreHours")]
internal sealed partial class WorkerPoolJson : JsonSerializerContext;
