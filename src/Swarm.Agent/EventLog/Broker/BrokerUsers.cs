using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>
/// The embedded broker's users, persisted so that they can reconnect after a restart. Users with revoked or expired
/// certificates are excluded.
/// </summary>
internal sealed class BrokerUsers(string path, TrustStore trust)
{
    private const int Capacity = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, BrokerUser> _users = [];

    /// <summary>The users with valid certificates, sorted.</summary>
    internal IReadOnlyList<BrokerUser> ValidUsers()
    {
        lock (_gate)
        {
            return
            [
                .. _users.Values.Where(user => user.IsValid(trust))
                    .OrderBy(user => user.Agent, StringComparer.Ordinal)
                    .ThenBy(user => user.Key, StringComparer.Ordinal),
            ];
        }
    }

    /// <summary>Loads the persisted users.</summary>
    internal void Load()
    {
        try
        {
            foreach (string line in File.Exists(path) ? File.ReadAllLines(path) : [])
            {
                BrokerUser user = JsonSerializer.Deserialize(line, BrokerUserJson.Default.BrokerUser)!;
                _users[user.Key] = user;
            }
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"'{path}' cannot be read ({e.Message}): remove it, and agents will request access again", e);
        }
    }

    /// <summary>Adds or updates a user.</summary>
    /// <returns>Whether the broker needs a reload; false if it already knows the key.</returns>
    /// <exception cref="SwarmException">There are too many users.</exception>
    internal bool Admit(CertificateVerdict verdict)
    {
        lock (_gate)
        {
            return Admit(BrokerUser.Of(verdict));
        }
    }

    private bool Admit(BrokerUser user)
    {
        bool isKnown = _users.TryGetValue(user.Key, out BrokerUser? known) && known.IsValid(trust);
        if (isKnown && known!.Chain.SequenceEqual(user.Chain))
        {
            return false;
        }

        foreach (BrokerUser gone in _users.Values.Where(one => !one.IsValid(trust)).ToArray())
        {
            _users.Remove(gone.Key);
        }

        if (_users.Count >= Capacity && !_users.ContainsKey(user.Key))
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the broker has {Capacity} users already: use an external broker with pool.url");
        }

        BrokerUser[] next = [.. _users.Values.Where(one => one.Key != user.Key), user];
        DurableFile.Replace(
            path,
            string.Concat(next.Select(one => JsonSerializer.Serialize(one, BrokerUserJson.Default.BrokerUser) + "\n")));
        _users[user.Key] = user;
        return !isKnown;
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(BrokerUser))]
internal sealed partial class BrokerUserJson : JsonSerializerContext;
