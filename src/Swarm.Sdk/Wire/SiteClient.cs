using System.Buffers.Text;
using System.Security.Cryptography;
using Google.Protobuf;
using Swarm.Protocol;
using Swarm.Sdk.Views;
using V1 = Swarm.Protocol.V1;
using Verb = Swarm.Protocol.V1.SiteOrder.Types.Verb;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm site</c>.</summary>
internal sealed class SiteClient(FailoverConnection connection)
{
    /// <summary>The length limit of a token, with the white space that copying may add.</summary>
    internal const int MaxTokenLength = 16_384;

    private const string TokenPrefix = "swarm-site-";

    /// <summary>This site's name, and the sites that are linked or invited.</summary>
    internal async Task<(string Name, IReadOnlyList<SiteStatus> Sites)> ListAsync(CancellationToken cancellationToken)
    {
        V1.ListSitesReply reply = await connection
            .CallAsync((c, r, o) => c.ListSitesAsync(r, o), new V1.ListSitesRequest(), cancellationToken)
            .ConfigureAwait(false);
        return (reply.Name, [.. reply.Sites.Select(StatusOf)]);
    }

    /// <summary>Records an invitation. The agent only learns the digest of its secret.</summary>
    /// <returns>The token for the other site's operator.</returns>
    internal async Task<string> InviteAsync(
        SiteStatus site, string ownName, DateTimeOffset expires, CancellationToken cancellationToken)
    {
        byte[] secret = RandomNumberGenerator.GetBytes(Digest.SizeBytes);
        V1.SiteOrder wanted = RequestOf(Verb.Invite, site);
        (wanted.OwnName, wanted.Pin) = (ownName, ModelCodec.Encode(Digest.Of(secret)));
        wanted.ExpiresMicros = expires.ToUnixTimeMilliseconds() * 1000;
        V1.SiteToken token = (await SendAsync(wanted, null, cancellationToken).ConfigureAwait(false)).Token;
        token.Secret = ModelCodec.Encode(new Digest(secret));
        return TokenPrefix + Base64Url.EncodeToString(token.ToByteArray());
    }

    /// <summary>Uses an invitation.</summary>
    /// <param name="text">The token. Line breaks and blanks in it are ignored.</param>
    /// <param name="quota">What the inviting site is granted.</param>
    /// <param name="addresses">Where it is reached; empty for the addresses in the token.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="FormatException">The text is not a token.</exception>
    internal async Task<SiteStatus> LinkAsync(
        string text, SiteQuota quota, IReadOnlyList<string> addresses, CancellationToken cancellationToken)
    {
        V1.SiteToken token = Parse(text);
        V1.SiteOrder wanted =
            RequestOf(
                Verb.Link, new SiteStatus(token.Site, "", quota, addresses.Count > 0 ? addresses : token.Addresses));
        (wanted.OwnName, wanted.Pin) = (token.Invited, token.Authority);
        return StatusOf((await SendAsync(wanted, token.Secret, cancellationToken).ConfigureAwait(false)).Site);
    }

    /// <summary>Replaces the quota and the addresses of a link.</summary>
    internal async Task<SiteStatus> SetAsync(SiteStatus site, CancellationToken cancellationToken) =>
        StatusOf((await SendAsync(RequestOf(Verb.Set, site), null, cancellationToken).ConfigureAwait(false)).Site);

    internal Task UnlinkAsync(string site, CancellationToken cancellationToken) =>
        SendAsync(new V1.SiteOrder { Verb = Verb.Unlink, Site = site }, null, cancellationToken);

    private static V1.SiteToken Parse(string text)
    {
        string compact = string.Concat(text.Where(c => !char.IsWhiteSpace(c) && c is not ('\0' or '\uFEFF')));
        const string Remedy = "Copy the whole line that 'swarm site invite' prints at the other site.";
        if (text.Length > MaxTokenLength || !compact.StartsWith(TokenPrefix, StringComparison.Ordinal))
        {
            throw new FormatException($"This is not a site's token, which begins with '{TokenPrefix}'. {Remedy}");
        }

        try
        {
            V1.SiteToken token =
                WireParser.Parse(V1.SiteToken.Parser, Base64Url.DecodeFromChars(compact.AsSpan(TokenPrefix.Length)));
            return token is { Secret: not null, Authority: not null, Addresses.Count: > 0 }
                ? token : throw new FormatException("a part is missing");
        }
        catch (FormatException bad)
        {
            throw new FormatException($"The token is incomplete or damaged. {Remedy}", bad);
        }
    }

    private static V1.SiteOrder RequestOf(Verb verb, SiteStatus site) => new()
    {
        Verb = verb,
        Site = site.Name,
        Terms = new V1.SiteTerms
        {
            MilliCores = (int)Math.Round(site.Quota.Cores * 1000),
            PerHour = site.Quota.PerHour,
            InputBytes = site.Quota.InputBytes,
            ReclaimMicros = site.Quota.ReclaimAfter.Ticks / TimeSpan.TicksPerMicrosecond,
        },
        Addresses = { site.Addresses },
    };

    private static SiteStatus StatusOf(V1.SiteEntry wire)
    {
        V1.SiteTerms terms = wire.Terms ?? new();
        SiteQuota quota = new(
            terms.MilliCores / 1000.0, terms.PerHour, terms.InputBytes, TimeSpan.FromMicroseconds(terms.ReclaimMicros));
        return new SiteStatus(wire.Name, wire.State, quota, wire.Addresses)
        {
            Dials = wire.Dials,
            Gateway = wire.Gateway,
            HeardAgo = wire.HasHeardAgoMicros ? TimeSpan.FromMicroseconds(wire.HeardAgoMicros) : null,
            RoundTrip = TimeSpan.FromMicroseconds(wire.RoundTripMicros),
            Agents = wire.Agents,
            OfferedCores = wire.QuotaMilliCores / 1000.0,
            FreeCores = wire.FreeMilliCores / 1000.0,
            Delegated = wire.Delegated,
            Hosted = wire.Hosted,
            Note = wire.Note,
        };
    }

    private Task<V1.OrderSiteReply> SendAsync(
        V1.SiteOrder wanted, V1.Digest? secret, CancellationToken cancellationToken)
    {
        V1.OrderSiteRequest request = new() { SiteOrder = wanted.ToByteString(), Secret = secret };
        request.Order = connection.ProveRequest($"site {Digest.Of(request.SiteOrder.Span)}");
        return connection.CallAsync((c, r, o) => c.OrderSiteAsync(r, o), request, cancellationToken);
    }
}
