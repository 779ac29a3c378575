using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>
/// Checks that each host is reachable at its address. On a testbed, the address for ssh often admits only a bastion.
/// </summary>
internal static class AddressCheck
{
    private const int MaxAddresses = 4;

    /// <summary>Each host is dialed by the next one, so the work grows only linearly.</summary>
    internal static async Task<IEnumerable<string>> GetRefusalReasonsAsync(
        IReadOnlyList<(InventoryHost Host, INode Node)> hosts)
    {
        string?[] reasons = await Task.WhenAll(hosts.Select((one, i) => CheckAsync(one, hosts[(i + 1) % hosts.Count])));
        await Task.WhenAll(hosts.Select(one => one.Node.ResetAsync()));
        return reasons.OfType<string>();
    }

    private static async Task<string?> CheckAsync(
        (InventoryHost Host, INode Node) target, (InventoryHost Host, INode Node) caller)
    {
        (string name, string address) = (target.Host.Ssh, target.Host.Address);
        string? problem = await target.Node.ListenAsync(address) is not { } port
            ? $"{name} does not have the address {address}"
            : await caller.Node.GetDialErrorAsync(address, port) is { } error
                ? $"{caller.Host.Ssh} cannot reach {name} at {address} ({error})" : null;
        if (problem is null)
        {
            return null;
        }

        string[] others = [.. (await target.Node.ListAddressesAsync()).Except([address]).Take(MaxAddresses)];
        return Printable.Of(
            $"{problem}; its 'address' must be one whose ports above 1023 the other hosts reach"
                + (others.Length > 0 ? $", and it also has {string.Join(", ", others)}" : ""),
            1000);
    }
}
