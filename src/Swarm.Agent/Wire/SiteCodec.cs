using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the requests about sites and their summaries (proto/swarm/v1/site.proto).</summary>
internal static class SiteCodec
{
    /// <summary>The size limit of a summary or a trust list that another site sends.</summary>
    internal const int MaxSummaryBytes = 512 << 10;

    private const int MaxAddressLength = 300;

    /// <summary>Decodes a request.</summary>
    /// <exception cref="FormatException">It is malformed, or a value is out of range.</exception>
    internal static SiteRequest ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        V1.SiteOrder wire = WireParser.Parse(V1.SiteOrder.Parser, bytes.Span);
        SiteVerb verb = Enum.IsDefined((SiteVerb)wire.Verb)
            ? (SiteVerb)wire.Verb : throw new FormatException($"{(int)wire.Verb} is not a request for a site");
        bool isNew = verb is SiteVerb.Invite or SiteVerb.Link;
        return new SiteRequest(verb, Name(wire.Site), bytes)
        {
            OwnName = isNew ? Name(wire.OwnName) : "",
            Terms = verb == SiteVerb.Unlink ? null : Read(WireCheck.Required(wire.Terms, "the quota of a site")),
            Pin = isNew ? ModelCodec.Decode(wire.Pin) : default,
            ExpiresMicros = wire.ExpiresMicros,
            Addresses = Addresses(wire.Addresses),
        };
    }

    internal static V1.SiteTerms Write(SiteTerms terms) => new()
    {
        MilliCores = terms.MilliCores,
        PerHour = terms.PerHour,
        InputBytes = terms.InputBytes,
        ReclaimMicros = terms.ReclaimMicros,
    };

    internal static V1.SiteOffer Write(SiteOffer offer) => new()
    {
        Agents =
        {
            offer.Agents.Select(one => new V1.SiteOffer.Types.Agent
            {
                Name = one.Agent.Text,
                Capabilities = MembershipCodec.Write(one.Capabilities),
            }),
        },
        QuotaMilliCores = offer.QuotaMilliCores,
        Addresses = { offer.Addresses },
        Protocol = offer.Protocol,
        IsHourUsedUp = offer.IsHourUsedUp,
    };

    /// <exception cref="FormatException">The summary is malformed or too large.</exception>
    internal static SiteOffer Read(V1.SiteOffer wire) =>
        wire.Agents.Count <= SiteOffer.MaxAgents && wire.CalculateSize() <= MaxSummaryBytes
            ? new SiteOffer(
                [.. wire.Agents.Select(one => (AgentId.Parse(one.Name), ReadOfOtherSite(one.Capabilities)))],
                WireCheck.NonNegative(wire.QuotaMilliCores, "a quota"),
                Addresses(wire.Addresses))
            {
                Protocol = wire.Protocol,
                IsHourUsedUp = wire.IsHourUsedUp,
            }
            : throw new FormatException("the summary of a site is too large");

    // Older agents of this site cannot read the cluster's plugins, and all must see the same offer.
    private static Capabilities ReadOfOtherSite(V1.Capabilities? wire) =>
        MembershipCodec.Read(wire) with { ClusterPlugins = [] };

    /// <exception cref="FormatException">It is not the name of a site.</exception>
    internal static string Name(string text) => SiteNames.IsValid(text)
        ? text : throw new FormatException($"'{Printable.Of(text, 60)}' is not a site's name: use {SiteNames.Form}");

    private static SiteTerms Read(V1.SiteTerms wire) =>
        new SiteTerms(wire.MilliCores, wire.PerHour, wire.InputBytes, wire.ReclaimMicros) is { IsValid: true } terms
            ? terms : throw new FormatException("the quota of a site, or its time to take work back, is out of range");

    private static string[] Addresses(Google.Protobuf.Collections.RepeatedField<string> wire) =>
        wire.Count <= SiteRequest.MaxAddresses && wire.All(address => address.Length <= MaxAddressLength)
            ? [.. wire] : throw new FormatException($"a site can have {SiteRequest.MaxAddresses} addresses");
}
