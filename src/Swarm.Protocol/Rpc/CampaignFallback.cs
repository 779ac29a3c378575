using Grpc.Core;
using Swarm.Model;

namespace Swarm.Protocol.Rpc;

/// <summary>
/// The response header by which an agent says that <c>last</c> or a name selected another user's campaign, because the
/// caller has none.
/// </summary>
internal static class CampaignFallback
{
    /// <summary>The header's name. Its value is a percent-encoded clause.</summary>
    internal const string Header = "swarm-fallback";

    internal static string Encode(string clause) => Uri.EscapeDataString(clause);

    /// <summary>The clause in the headers of a response; null if there is none.</summary>
    internal static string? In(Metadata headers) =>
        headers.GetValue(Header) is { } value ? Printable.Of(Uri.UnescapeDataString(value), 500) : null;

    /// <summary>The refusal of a request that would change that campaign.</summary>
    internal static SwarmException RefusalOf(string clause) => new(
        ErrorCode.NotAllowed, $"{clause}; only an operator may change another user's campaign, and only by its id");
}
