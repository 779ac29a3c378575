using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Receipts;

/// <summary>Combines the members' lost receipts for <c>swarm pool lost</c> and <c>swarm status</c>.</summary>
internal static class LostSubmissions
{
    private const int MaxOwners = 5;

    internal static V1.LostSubmission Encode(Receipt receipt) => new()
    {
        Id = receipt.Id,
        IsTrigger = receipt.IsTrigger,
        Name = receipt.Name,
        Owner = receipt.Owner,
        AcceptedMicros = receipt.Micros,
    };

    /// <summary>Each campaign and trigger once, newest first, and no more than a reply holds.</summary>
    internal static V1.LostSubmission[] Merge(IEnumerable<V1.LostSubmission> reported) =>
    [
        .. reported.OrderByDescending(one => one.AcceptedMicros).DistinctBy(one => (one.IsTrigger, one.Id, one.Owner))
            .Take(ReceiptFile.Capacity),
    ];

    /// <summary>The problem to report; null if nothing is lost.</summary>
    internal static V1.HealthFinding? Check(IEnumerable<V1.LostSubmission> reported)
    {
        if (Merge(reported) is not [_, ..] lost)
        {
            return null;
        }

        IEnumerable<string> counts = lost.CountBy(one => one.IsTrigger ? "trigger" : "campaign")
            .OrderBy(kind => kind.Key, StringComparer.Ordinal)
            .Select(kind => $"{kind.Value} {kind.Key}{(kind.Value == 1 ? "" : "s")}");
        string[] owners = [.. lost.Select(one => Printable.Of(one.Owner)).Distinct().Order(StringComparer.Ordinal)];
        return HealthFindings.Problem(
            HealthFindings.Lost,
            "",
            $"a restore or recovery of the log has lost {(lost.Length == ReceiptFile.Capacity ? "at least " : "")}"
            + $"{string.Join(" and ", counts)} of {string.Join(", ", owners.Take(MaxOwners))}"
            + (owners.Length > MaxOwners ? " and others" : ""),
            "see 'swarm pool lost', submit again what you need, and run 'swarm pool lost --forget'");
    }
}
