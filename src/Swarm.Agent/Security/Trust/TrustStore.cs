using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>
/// This agent's current trust list. A newer list, from the operator's file or from a peer, is adopted if an already
/// trusted root signed it.
/// </summary>
internal sealed class TrustStore
{
    private readonly string? _path;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private volatile SignedTrust _signed;
    private (DateTime Written, long SizeBytes) _seen;
    private bool _isSaved = true;

    private TrustStore(string? path, SignedTrust signed, ILogger log, TimeProvider time)
    {
        _path = path;
        _signed = signed;
        _log = log;
        _time = time;
    }

    /// <summary>Raised after a newer list was saved, on the saving thread.</summary>
    internal event Action? Changed;

    /// <summary>The current trust list.</summary>
    internal TrustBundle Bundle => _signed.Bundle;

    /// <summary>The signed, serialized trust list.</summary>
    internal string Text => _signed.Text;

    /// <inheritdoc cref="SignedTrust.DigestPrefix"/>
    internal ulong DigestPrefix => _signed.DigestPrefix;

    /// <summary>Loads a trust list file.</summary>
    /// <exception cref="SwarmException">It is missing or unreadable.</exception>
    internal static TrustStore Load(string path, ILogger log, TimeProvider time)
    {
        TrustStore store = new(path, ReadFile(path), log, time);
        store._seen = StampOf(path);
        return store;
    }

    /// <summary>Creates an in-memory store from a list that was verified elsewhere.</summary>
    internal static TrustStore Of(SignedTrust signed, ILogger log, TimeProvider time) => new(null, signed, log, time);

    /// <summary>The store with the roots that were trusted at a moment, even if they were retired since.</summary>
    internal TrustStore AsOf(DateTimeOffset at) =>
        Bundle.Retired.FirstOrDefault(one => at < one.At) is { } retired ? Of(retired.List, _log, _time) : this;

    /// <summary>Validates a presented certificate, which may be null, including expiry and revocation.</summary>
    internal CertificateVerdict Validate(X509Certificate2? leaf, X509Certificate2Collection intermediates)
    {
        if (leaf is null)
        {
            return CertificateVerdict.Refused("it presented no certificate: enrol it with 'swarm ca join'");
        }

        CertificateVerdict verdict = new ChainValidator(Bundle, _time).Validate(leaf, intermediates);
        return GetRejectionReason(verdict) is { } reason ? CertificateVerdict.Refused(reason) : verdict;
    }

    /// <summary>Validates a chain at a given time. Does not check revocations.</summary>
    internal CertificateVerdict ValidateAt(
        X509Certificate2 leaf, X509Certificate2Collection intermediates, DateTimeOffset at) =>
        new ChainValidator(Bundle, _time).Validate(leaf, intermediates, at);

    /// <summary>Validates a chain in PEM as of its last valid second, and against all revocations since.</summary>
    internal CertificateVerdict ValidateDespiteExpiry(string pem)
    {
        try
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPem(pem);
            CertificateVerdict verdict = chain.Count == 0 ? Validate(null, []) : ValidateAt(
                chain[0], [.. chain.Skip(1)], chain.Min(one => one.NotAfter.ToUniversalTime()).AddSeconds(-1));
            return GetRevocationReason(verdict) is { } reason ? CertificateVerdict.Refused(reason) : verdict;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return CertificateVerdict.Refused("the certificate cannot be read");
        }
    }

    /// <summary>The reason why a previously accepted certificate is now invalid; null if it is still valid.</summary>
    internal string? GetRejectionReason(CertificateVerdict verdict)
    {
        DateTimeOffset now = _time.GetUtcNow();
        foreach (CertificateFacts one in verdict.Chain)
        {
            if (one.NotAfter <= now)
            {
                return $"the certificate of {one.Who} expired at {one.NotAfter:u}: enrol it again with 'swarm ca join'";
            }
        }

        return GetRevocationReason(verdict) ?? verdict.Reason;
    }

    /// <summary>
    /// The reason why a certificate is revoked, directly or because its root was retired; null if it is not. With
    /// <paramref name="asOf"/>, later revocations do not count.
    /// </summary>
    internal string? GetRevocationReason(CertificateVerdict verdict, DateTimeOffset? asOf = null)
    {
        if (verdict.Root is { } root && !Bundle.Roots.Any(one => TrustBundle.FingerprintOf(one) == root))
        {
            return $"the certificate of {verdict.Who} was signed by a former key of the authority: renew it, or enrol "
                + "again with 'swarm ca join'";
        }

        foreach (CertificateFacts one in verdict.Chain)
        {
            if (Bundle.Revocations.FirstOrDefault(
                revoked => revoked.Covers(one) && !(revoked.At > asOf) && !revoked.Spares(verdict)) is { } found)
            {
                return $"the certificate of {one.Who} was revoked at {found.At:u} ({Printable.Of(found.Why, 100)}): "
                    + "ask the swarm's operator for a new token or invitation";
            }
        }

        return null;
    }

    /// <summary>Adopts a list if it is newer and signed by a trusted root.</summary>
    /// <returns>Whether it was adopted.</returns>
    internal bool TryAdopt(string text)
    {
        SignedTrust offered;
        try
        {
            offered = SignedTrust.Parse(text);
        }
        catch (FormatException e)
        {
            Log.TrustUnreadable(_log, e.Message);
            return false;
        }

        lock (_gate)
        {
            if (offered.Bundle.Version <= Bundle.Version)
            {
                return false;
            }

            if (offered.Bundle.Swarm != Bundle.Swarm || !offered.IsSignedBy(Bundle.Roots))
            {
                Log.TrustForged(_log, offered.Bundle.Version);
                return false;
            }

            // Revocations take effect immediately, even if the list cannot be saved.
            _signed = offered;
            _isSaved = false;
        }

        Log.TrustAdopted(_log, offered.Bundle.Version, offered.Bundle.Revocations.Count);
        try
        {
            Save();
        }
        catch (SwarmException e)
        {
            Log.TrustNotSaved(_log, offered.Bundle.Version, e.Message);
        }

        return true;
    }

    /// <summary>Saves the current list if it has not been saved yet.</summary>
    /// <exception cref="SwarmException">It cannot be written; the list stays active.</exception>
    internal void Save()
    {
        lock (_gate)
        {
            if (_isSaved)
            {
                return;
            }

            if (_path is not null)
            {
                // Root's 'ca revoke' also saves it, for an agent with an account of its own.
                DurableFile.Replace(_path, Text, keepsOwner: true);
                _seen = StampOf(_path);
            }

            Changed?.Invoke();
            _isSaved = true;
        }
    }

    /// <summary>Retries a failed save, and adopts a newer list if the file changed.</summary>
    internal void Refresh()
    {
        try
        {
            Save();
            if (_path is not null && StampOf(_path) is var stamp && stamp != _seen)
            {
                // An unreadable list is tried again, because a chown does not change its stamp.
                _seen = stamp == default ? stamp : _seen;
                string text = File.ReadAllText(_path);
                _seen = stamp;
                TryAdopt(text);
            }
        }
        catch (SwarmException)
        {
            // Already logged on adoption; the next refresh retries.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.TrustUnreadable(_log, e.Message);
        }
    }

    private static (DateTime Written, long SizeBytes) StampOf(string path)
    {
        FileInfo file = new(path);
        return file.Exists ? (file.LastWriteTimeUtc, file.Length) : default;
    }

    private static SignedTrust ReadFile(string path)
    {
        try
        {
            SignedTrust read = SignedTrust.Parse(File.ReadAllText(path));
            return read.IsSignedBy(read.Bundle.Roots)
                ? read
                : throw new FormatException("its signature is wrong");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"'{path}' cannot be used ({e.Message}): enrol again with 'swarm ca join'", e);
        }
    }
}
