using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>Warns that a run measured its hosts' lack of CPU time along with the swarm.</summary>
internal static class OverloadWarning
{
    private const double ToleratedShare = 0.2;
    private const double ToleratedSeconds = 1;

    /// <summary>One warning that names the worst host, or none.</summary>
    internal static IEnumerable<string> Of(IEnumerable<(string Host, HostLoad Before, HostLoad After)> hosts)
    {
        (string Host, double Share)[] overloaded =
        [
            .. from one in hosts
               let seconds = one.After.OverloadedSeconds - one.Before.OverloadedSeconds
               let share = seconds / (one.After.Seconds - one.Before.Seconds)
               where seconds > ToleratedSeconds && share > ToleratedShare
               orderby share descending
               select (one.Host, share),
        ];
        string others = overloaded.Length > 1 ? $", the worst of {overloaded.Length} overloaded hosts" : "";
        return overloaded.Take(1).Select(worst =>
            $"The CPU was overloaded for {100 * worst.Share:0} % of the run on {worst.Host}{others}, so times may be "
            + "too long. Use fewer agents on each host or stop other programs, and repeat it with --again.");
    }
}
