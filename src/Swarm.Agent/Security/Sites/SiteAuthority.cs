using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Messages;

namespace Swarm.Agent.Security.Sites;

/// <summary>Reads the trust lists of other sites, and authenticates their agents. Thread-safe.</summary>
internal sealed class SiteAuthority(TimeProvider time)
{
    private const int MaxCached = 128;

    private readonly ConcurrentDictionary<string, TrustStore> _stores = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<ConnectionAuthState, Tuple<TrustStore, CertificateVerdict>> _callers = [];

    /// <summary>Describes a trust list; null unless it is well formed and signed by one of its own roots.</summary>
    internal static SiteTrust? Describe(string list) => Parse(list) is { } signed
        ? new SiteTrust(list, signed.Bundle.Version, [.. signed.Bundle.Roots.Select(TrustBundle.FingerprintOf)]) : null;

    /// <summary>
    /// The entry that replaces a site's trust list; null unless the list is newer and a known root signed it.
    /// </summary>
    internal static LogEntry.SiteTrustUpdated? UpdateOf(string site, SiteTrust known, string list) =>
        Parse(list) is { } signed && signed.Bundle.Version > known.Version
        && Parse(known.List)?.Bundle.Roots.FirstOrDefault(root => signed.IsSignedBy([root])) is { } signer
            ? new LogEntry.SiteTrustUpdated(site, Describe(list), signer.RawDataMemory) : null;

    /// <summary>
    /// Removes a trust list from a log entry unless it is what the entry says. The result is the same at all agents.
    /// </summary>
    internal static LogEntry Check(LogEntry entry) => entry switch
    {
        LogEntry.SiteRequested requested when !IsGenuine(requested.Trust) => requested with { Trust = null },
        LogEntry.SiteJoined joined when !IsGenuine(joined.Trust) => joined with { Trust = null },
        LogEntry.SiteTrustUpdated updated when !IsGenuine(updated.Trust) || !IsSigner(updated) =>
            updated with { Trust = null },
        _ => entry,
    };

    /// <summary>The store that validates certificates by a site's trust list.</summary>
    internal TrustStore StoreOf(SiteTrust trust)
    {
        if (_stores.Count >= MaxCached)
        {
            _stores.Clear();
        }

        return _stores.GetOrAdd(trust.List, list => TrustStore.Of(SignedTrust.Parse(list), NullLogger.Instance, time));
    }

    /// <summary>Validates the client of a connection as an agent of a site.</summary>
    internal CertificateVerdict Authenticate(ConnectionAuthState? connection, SiteTrust trust)
    {
        if (connection is not { Presented: [var leaf, ..] chain })
        {
            return CertificateVerdict.Refused("it presented no certificate");
        }

        TrustStore store = StoreOf(trust);
        if (!_callers.TryGetValue(connection, out Tuple<TrustStore, CertificateVerdict>? known) || known.Item1 != store)
        {
            known = Tuple.Create(store, store.Validate(leaf, [.. chain.Skip(1)]));
            _callers.AddOrUpdate(connection, known);
        }

        return store.GetRejectionReason(known.Item2) is { } reason ? CertificateVerdict.Refused(reason)
            : known.Item2.Who!.Kind == PrincipalKind.Agent ? known.Item2
            : CertificateVerdict.Refused($"{known.Item2.Who} is not an agent");
    }

    private static SignedTrust? Parse(string list)
    {
        try
        {
            SignedTrust signed = SignedTrust.Parse(list);
            return signed.IsSignedBy(signed.Bundle.Roots) ? signed : null;
        }
        catch (Exception bad) when (bad is FormatException or System.Security.Cryptography.CryptographicException)
        {
            return null;
        }
    }

    private static bool IsGenuine(SiteTrust? trust) => trust is not null && Describe(trust.List) is { } found
        && found.Version == trust.Version && found.Roots.SequenceEqual(trust.Roots);

    private static bool IsSigner(LogEntry.SiteTrustUpdated updated)
    {
        try
        {
            using X509Certificate2 signer = X509CertificateLoader.LoadCertificate(updated.Signer.Span);
            return Parse(updated.Trust!.List)!.IsSignedBy([signer]);
        }
        catch (System.Security.Cryptography.CryptographicException)
        {
            return false;
        }
    }
}
