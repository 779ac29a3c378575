namespace Swarm.Lab.Backends.Daemons;

/// <summary>The combined effect of the active faults on one direction of a link.</summary>
internal readonly record struct Impairment(bool IsCut, double Loss, TimeSpan Delay, TimeSpan Jitter, bool IsFirewalled)
{
    /// <summary>The impairment of each link that these faults affect.</summary>
    internal static Dictionary<(int From, int To), Impairment> Of(IEnumerable<PlannedFault> faults)
    {
        Dictionary<(int From, int To), Impairment> links = [];
        foreach (PlannedFault fault in faults)
        {
            foreach ((int From, int To) link in fault.Links)
            {
                Impairment other = links.GetValueOrDefault(link);
                links[link] = new Impairment(
                    other.IsCut || fault.Setup.Kind is FaultKind.Partition or FaultKind.CutLink,
                    Math.Min(1, other.Loss + fault.Setup.Share),
                    other.Delay + fault.Setup.By, other.Jitter + fault.Setup.Jitter,
                    other.IsFirewalled || fault.Setup.Kind == FaultKind.Firewall);
            }
        }

        return links;
    }
}
