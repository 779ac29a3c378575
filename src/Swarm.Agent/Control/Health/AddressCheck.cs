using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Protocol;
using HealthFinding = Swarm.Protocol.V1.HealthFinding;

namespace Swarm.Agent.Control.Health;

/// <summary>Notices that this host has lost the address at which the agent listens, or that peers are told.</summary>
internal sealed class AddressCheck
{
    private readonly AgentOptions _options;
    private readonly List<(string Key, IPAddress Address)> _own = [];

    public AddressCheck(AgentOptions options)
    {
        _options = options;
        Add("listen", options.Listen);
        Add("advertise", HostOf(options.Advertise));

        // An address that the host never had belongs to a router, a tunnel or a relay.
        void Add(string key, string? host)
        {
            if (HostPort.ReadAddress(host) is { } address && !HostPort.IsWildcard(address)
                && (OwnAddress.Has(address) || address.Equals(HomeAddress.Read(options.State))))
            {
                _own.Add((key, address));
            }
        }
    }

    internal bool IsLost => _own.Any(one => !OwnAddress.Has(one.Address));

    /// <summary>The address that a new process would advertise in place of the present one; otherwise null.</summary>
    internal IPAddress? Next => _options.Home is { } home && HomeAddress.Follow(home) is { } now
        && !now.Equals(HostPort.ReadAddress(HostOf(_options.Advertise))) ? now : null;

    internal IEnumerable<HealthFinding> Run() =>
        from one in _own
        group $"'{one.Key}'" by one.Address into keys
        where !OwnAddress.Has(keys.Key)
        select HealthFindings.Problem(
            HealthFindings.Member,
            _options.Name,
            $"the host of {_options.Name} no longer has the address {keys.Key}",
            GetRemedy(OwnAddress.Towards(keys.Key), string.Join(" and ", keys)));

    /// <summary>Replaces the remedy for a silent log, which would suggest a recovery, if the address is lost.</summary>
    internal HealthFinding Explain(HealthFinding outage) =>
        IsLost ? new HealthFinding(outage) { Remedy = $"first repair the address of {_options.Name}" } : outage;

    private static string? HostOf(string? endpoint) => HostPort.Read(endpoint ?? "")?.Host;

    private string GetRemedy(IPAddress? next, string keys) => (_options.Home, next) switch
    {
        (_, null) => "repair its network, or write its new address into 'advertise' and run 'swarm agent restart "
            + $"{_options.Name}' there",
        (null, _) => $"write {next} into its {keys}, and run 'swarm agent restart {_options.Name}' there; running work "
            + "goes on",
        _ => $"it moves to {next} by itself; if it does not, 'swarm agent logs {_options.Name}' there says why",
    };
}
