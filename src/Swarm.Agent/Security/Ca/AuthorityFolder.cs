using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Ca;

/// <summary>
/// A swarm's CA directory: the private key, which leaves it only encrypted, the trust list and the issuance records.
/// Operator commands open it; agents do not need it.
/// </summary>
internal sealed class AuthorityFolder : IDisposable
{
    private const string KeyName = "authority.key";
    private const string NextKeyName = "authority.next.key";
    private const string TrustName = "trust.json";

    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(5);

    private readonly string _folder;
    private readonly List<ECDsa> _keys;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private SignedTrust _trust;
    private FileStream? _lockFile;

    private AuthorityFolder(string folder, SignedTrust trust, List<ECDsa> keys, ILogger log, TimeProvider time)
    {
        _folder = folder;
        _trust = trust;
        _keys = keys;
        _log = log;
        _time = time;
        Issuances = new IssuanceStore(folder, time);
    }

    /// <summary>The current trust list.</summary>
    internal TrustBundle Bundle => _trust.Bundle;

    /// <summary>The signed, serialized trust list.</summary>
    internal string TrustText => _trust.Text;

    /// <summary>The tokens and certificates issued here.</summary>
    internal IssuanceStore Issuances { get; }

    /// <summary>Whether a key rotation is in progress.</summary>
    internal bool IsRotating => Bundle.Roots.Count > 1;

    /// <summary>The folder in which an agent keeps the throwaway CA that it created.</summary>
    internal static string OfAgent(string stateFolder) => System.IO.Path.Combine(stateFolder, "authority");

    /// <summary>Whether a folder holds an authority.</summary>
    internal static bool Exists(string folder) =>
        File.Exists(Path.Combine(folder, KeyName)) || File.Exists(Path.Combine(folder, NextKeyName));

    /// <summary>Creates a CA.</summary>
    /// <exception cref="SwarmException">One already exists, or the directory cannot be written.</exception>
    internal static AuthorityFolder Create(
        string folder, string title, bool isThrowaway, ILogger log, TimeProvider time)
    {
        if (Exists(folder) || File.Exists(Path.Combine(folder, TrustName)))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"there is an authority in '{folder}' already, and its swarm would be lost without it: name another "
                + "--folder, or change its key with 'swarm ca rotate'");
        }

        RequirePrivate(folder);
        ECDsa key = CertificateKeys.New();
        string swarm = CertificateAuthority.SwarmOf(key);
        TrustBundle bundle = new()
        {
            Swarm = swarm,
            Title = title,
            Version = 1,
            IsThrowaway = isThrowaway,
            Roots = [CertificateAuthority.NewRoot(key, swarm, time)],
            Revocations = [],
        };
        KeyFile(folder, KeyName).CreatePem(key.ExportPkcs8PrivateKeyPem());
        AuthorityFolder made = new(folder, SignedTrust.Sign(bundle, [key]), [key], log, time);
        DurableFile.Replace(Path.Combine(folder, TrustName), made.TrustText);
        return made;
    }

    /// <summary>Writes a CA from its trust list and the keys of that list's roots. It can be repeated.</summary>
    /// <exception cref="SwarmException">The folder has another CA, or cannot be written.</exception>
    internal static void Restore(string folder, SignedTrust trust, IReadOnlyList<ECDsa> keys)
    {
        bool hasList = File.Exists(Path.Combine(folder, TrustName));
        if (hasList ? !ReadTrust(folder).Bundle.Roots.SequenceEqual(trust.Bundle.Roots) : Exists(folder))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"'{folder}' holds another CA, or other keys of this one: move it away, or name another --folder");
        }

        RequirePrivate(folder);
        if (!hasList)
        {
            DurableFile.Replace(Path.Combine(folder, TrustName), trust.Text);
        }

        foreach ((ECDsa key, string name) in keys.Zip([KeyName, NextKeyName]))
        {
            DurableFile.Replace(Path.Combine(folder, name), key.ExportPkcs8PrivateKeyPem() + "\n");
        }
    }

    /// <summary>Opens a CA.</summary>
    /// <exception cref="SwarmException">It is missing or unreadable.</exception>
    internal static AuthorityFolder Open(string folder, ILogger log, TimeProvider time)
    {
        if (!Exists(folder))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"there is no authority in '{folder}': create one with 'swarm ca init', or name its --folder; if its "
                + "host is lost, run 'swarm ca restore'");
        }

        SignedTrust trust = ReadTrust(folder);
        return new AuthorityFolder(folder, trust, LoadKeys(folder, trust.Bundle), log, time);
    }

    /// <summary>Opens a CA under an exclusive lock, so that concurrent commands cannot lose a revocation.</summary>
    /// <exception cref="SwarmException">It is missing, unreadable or locked by another command.</exception>
    internal static AuthorityFolder OpenToChange(string folder, ILogger log, TimeProvider time)
    {
        FileStream? lockFile = null;
        if (Exists(folder) && !SpinWait.SpinUntil(() => (lockFile = TryLock(folder)) is not null, s_lockTimeout))
        {
            throw new SwarmException(
                ErrorCode.NotReady, $"another command is changing the authority in '{folder}': try again in a moment");
        }

        try
        {
            AuthorityFolder opened = Open(folder, log, time);
            opened._lockFile = lockFile;
            return opened;
        }
        catch
        {
            lockFile?.Dispose();
            throw;
        }
    }

    /// <summary>Opens an issuer that signs with the newest key, for use outside a running agent.</summary>
    internal CertificateIssuer OpenIssuer() => OpenIssuer(OfflineIssuance.Rules);

    /// <summary>Opens an issuer that signs with the newest key.</summary>
    internal CertificateIssuer OpenIssuer(IIssuanceRules rules)
    {
        X509Certificate2 signer = Bundle.Roots[^1].CopyWithPrivateKey(_keys[^1]);
        CertificateAuthority authority = new(Bundle.Swarm, signer, isRoot: true, _time);
        return new CertificateIssuer(authority, Issuances, rules, () => TrustText, _log, _time);
    }

    /// <summary>Adds a revocation to the trust list.</summary>
    internal void Revoke(Revocation revocation)
    {
        Revocation[] kept = [.. Bundle.Revocations.Where(one => !IsReplacedBy(one, revocation)), revocation];
        if (kept.Length > TrustBundle.MaxRevocations)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"more than {TrustBundle.MaxRevocations} certificates are revoked: change the authority's key with "
                + "'swarm ca rotate', which invalidates them all");
        }

        Sign(Bundle with { Revocations = kept });
    }

    /// <summary>Adds what another copy of this CA has signed. A list of any other signer is ignored.</summary>
    /// <exception cref="SwarmException">That copy has a newer key.</exception>
    internal void Merge(SignedTrust other)
    {
        SignedTrust merged = TrustMerge.Of(_trust, other, bundle => SignedTrust.Sign(bundle, _keys));
        if (merged != _trust)
        {
            _trust = merged;
            DurableFile.Replace(Path.Combine(_folder, TrustName), TrustText);
        }
    }

    /// <summary>Adds the keys to the trust list, as <paramref name="encrypt"/> returns them.</summary>
    internal void Save(Func<IReadOnlyList<ECDsa>, string> encrypt) => Sign(Bundle with
    {
        Saved = new(TrustBundle.FingerprintOf(Bundle.Roots[^1]).ToString(), _time.GetUtcNow(), encrypt(_keys)),
    });

    /// <summary>Generates a second key. It signs from now on, and both keys are trusted.</summary>
    internal void BeginRotation()
    {
        if (IsRotating)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                "the authority's key is already being rotated: run 'swarm ca rotate --finish' once every agent has "
                + "a new certificate");
        }

        ECDsa next = CertificateKeys.New();
        CleanUpInterruptedRotation();
        KeyFile(_folder, NextKeyName).CreatePem(next.ExportPkcs8PrivateKeyPem());
        _keys.Add(next);
        Sign(Bundle with { Roots = [Bundle.Roots[^1], CertificateAuthority.NewRoot(next, Bundle.Swarm, _time)] });
    }

    /// <summary>
    /// Deletes the old key, which invalidates its certificates without revocations. Revocations made since the rotation
    /// began are kept, because they may cover certificates of the new key. The list of the rotation stays on record,
    /// to verify the snapshots that were signed until now.
    /// </summary>
    internal void FinishRotation()
    {
        if (!IsRotating)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, "the authority's key is not being rotated: start with 'swarm ca rotate'");
        }

        X509Certificate2 next = Bundle.Roots[^1];
        DateTimeOffset since = CertificateAuthority.CreatedAt(next);
        Revocation[] newest = [.. Bundle.Revocations.TakeLast(RetiredTrust.MaxRevocations)];
        TrustBundle last = Bundle with { Revocations = newest, Retired = [], Saved = null };
        RetiredTrust retired = new(SignedTrust.Sign(last, _keys), _time.GetUtcNow());

        // Signed with both keys, so that an agent that trusts only the old one can still adopt it.
        Sign(Bundle with
        {
            Roots = [next],
            Revocations = [.. Bundle.Revocations.Where(one => one.At >= since)],
            Retired = [.. Bundle.Retired.Append(retired).TakeLast(RetiredTrust.MaxCount)],
        });
        File.Move(Path.Combine(_folder, NextKeyName), Path.Combine(_folder, KeyName), overwrite: true);
        _keys[0].Dispose();
        _keys.RemoveAt(0);
    }

    /// <summary>Releases the keys and the lock.</summary>
    public void Dispose()
    {
        foreach (ECDsa key in _keys)
        {
            key.Dispose();
        }

        _lockFile?.Dispose();
    }

    // Cleans up after an interrupted rotation. The leftover file is either a key that was never trusted, or the current
    // key that was not yet renamed.
    private void CleanUpInterruptedRotation()
    {
        string next = Path.Combine(_folder, NextKeyName);
        if (!File.Exists(next))
        {
            return;
        }

        using ECDsa left = CertificateKeys.Load(KeyFile(_folder, NextKeyName));
        if (CertificateKeys.DigestOf(left) == CertificateKeys.DigestOf(_keys[^1]))
        {
            File.Move(next, Path.Combine(_folder, KeyName), overwrite: true);
        }
        else
        {
            File.Delete(next);
        }
    }

    private static FileStream? TryLock(string folder)
    {
        try
        {
            return new FileStream(
                Path.Combine(folder, "authority.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private void Sign(TrustBundle bundle)
    {
        _trust = SignedTrust.Sign(bundle with { Version = Bundle.Version + 1 }, _keys);
        DurableFile.Replace(Path.Combine(_folder, TrustName), TrustText);
    }

    // Loads the keys of the trusted roots, in order. An interrupted rotation may have left an extra or misnamed file,
    // so the signed list decides which keys count.
    private static List<ECDsa> LoadKeys(string folder, TrustBundle bundle)
    {
        List<ECDsa> found = [];
        foreach (string name in (string[])[KeyName, NextKeyName])
        {
            if (File.Exists(Path.Combine(folder, name)))
            {
                found.Add(CertificateKeys.Load(KeyFile(folder, name)));
            }
        }

        Dictionary<Digest, ECDsa> byDigest =
            found.DistinctBy(CertificateKeys.DigestOf).ToDictionary(CertificateKeys.DigestOf);
        List<ECDsa> keys = [];
        foreach (X509Certificate2 root in bundle.Roots)
        {
            keys.Add(byDigest.GetValueOrDefault(CertificateKeys.DigestOf(root)) ?? throw new SwarmException(
                ErrorCode.PeerRefused,
                $"the key of the authority is not in '{folder}': restore it from your backup"));
        }

        return keys;
    }

    private static bool IsReplacedBy(Revocation old, Revocation next) =>
        (old.Kind, old.Name, old.Serial) == (next.Kind, next.Name, next.Serial);

    private static OwnerOnlyFile KeyFile(string folder, string name) =>
        new(Path.Combine(folder, name), "the authority's key");

    private static SignedTrust ReadTrust(string folder)
    {
        string path = Path.Combine(folder, TrustName);
        try
        {
            return SignedTrust.Parse(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"'{path}' cannot be read ({e.Message}): restore it from your backup", e);
        }
    }

    private static void RequirePrivate(string folder)
    {
        try
        {
            DurableFile.CreateFolder(folder);
            File.SetUnixFileMode(
                folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"the folder '{folder}' cannot be created ({e.Message}): name another --folder",
                e);
        }
    }
}
