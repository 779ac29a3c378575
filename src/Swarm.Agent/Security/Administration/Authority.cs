using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Administration;

/// <summary>Operator commands on a swarm's CA directory.</summary>
public static class Authority
{
    /// <summary>Creates a CA in an owner-only directory.</summary>
    /// <exception cref="SwarmException">A CA already exists there, or the directory cannot be written.</exception>
    public static void Create(string folder, string title, TimeProvider time)
    {
        using AuthorityFolder made =
            AuthorityFolder.Create(folder, title, isThrowaway: false, NullLogger.Instance, time);
    }

    /// <summary>
    /// Revokes one certificate by serial number, or all certificates issued to a name so far. Refused callers are shown
    /// <paramref name="reason"/>. The <paramref name="spared"/> agents, by name and key, keep what that name issued.
    /// </summary>
    /// <exception cref="SwarmException">There is no CA, or the text is neither a name nor a serial number.</exception>
    public static void Revoke(
        string folder, PrincipalKind kind, string nameOrSerial, string reason, TimeProvider time,
        IReadOnlyDictionary<string, string>? spared = null)
    {
        using AuthorityFolder opened = AuthorityFolder.OpenToChange(folder, NullLogger.Instance, time);
        bool isSerial = nameOrSerial.Length == CertificateAuthority.SerialLength
            && nameOrSerial.All(char.IsAsciiHexDigitUpper);
        if (!isSerial && !AgentId.TryParse(nameOrSerial, out _))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(nameOrSerial, 60)}' is neither a name nor the serial number of a certificate: "
                + "'swarm ca list' shows both");
        }

        opened.Revoke(new Revocation(
            kind, isSerial ? "" : nameOrSerial, isSerial ? nameOrSerial : null, time.GetUtcNow(), reason,
            spared?.Select(agent => $"{agent.Key} {agent.Value}").ToArray()));
    }

    /// <summary>The CA's signed trust list.</summary>
    /// <exception cref="SwarmException">There is no CA.</exception>
    public static string ReadTrustList(string folder, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.Open(folder, NullLogger.Instance, time);
        return opened.TrustText;
    }

    /// <summary>The readable trust lists of the agents with these state folders, and of a user.</summary>
    public static IReadOnlyList<string> FindTrustLists(IEnumerable<string> stateFolders, string userFolder) =>
    [
        .. stateFolders.Select(IdentityFolder.OfAgent).Append(IdentityFolder.OfUser(userFolder))
            .Select(identity => TryRead(identity.TrustFile)).OfType<string>(),
    ];

    /// <summary>Adds what another copy of the CA has signed, and returns whether the list is of its swarm.</summary>
    /// <exception cref="SwarmException">There is no CA, or the other copy has a newer key.</exception>
    public static bool Merge(string folder, string list, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.OpenToChange(folder, NullLogger.Instance, time);
        if (SignedTrust.TryParse(list) is not { } other || other.Bundle.Swarm != opened.Bundle.Swarm)
        {
            return false;
        }

        opened.Merge(other);
        return true;
    }

    /// <summary>
    /// Starts or finishes a CA key rotation. During a rotation both keys are trusted and the new one signs. Finishing
    /// deletes the old key and invalidates the certificates it signed.
    /// </summary>
    /// <exception cref="SwarmException">
    /// There is no CA, or the rotation has already started (or, when finishing, has not).
    /// </exception>
    public static void Rotate(string folder, bool finish, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.OpenToChange(folder, NullLogger.Instance, time);
        if (finish)
        {
            opened.FinishRotation();
        }
        else
        {
            opened.BeginRotation();
        }
    }

    /// <summary>
    /// Copies the trust list to agents on this host, which gossip it to the rest. State folders of other swarms are
    /// skipped.
    /// </summary>
    /// <returns>The state folders that now have the list.</returns>
    /// <exception cref="SwarmException">There is no CA.</exception>
    public static IReadOnlyList<string> DistributeTrustList(
        string folder, IEnumerable<string> stateFolders, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.Open(folder, NullLogger.Instance, time);
        return [.. stateFolders.Where(state => TryCopyTrustList(IdentityFolder.OfAgent(state), opened, time))];
    }

    /// <summary>Copies the trust list to a user's directory if the user belongs to this swarm.</summary>
    /// <exception cref="SwarmException">There is no CA, or the user's files cannot be read.</exception>
    public static void CopyTrustListToUser(string folder, string userFolder, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.Open(folder, NullLogger.Instance, time);
        TryCopyTrustList(IdentityFolder.OfUser(userFolder), opened, time);
    }

    private static string? TryRead(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool TryCopyTrustList(IdentityFolder identity, AuthorityFolder authority, TimeProvider time)
    {
        if (!identity.Exists)
        {
            return false;
        }

        TrustStore store = TrustStore.Load(identity.TrustFile, NullLogger.Instance, time);
        bool hasIt = store.Bundle.Swarm == authority.Bundle.Swarm
            && (store.TryAdopt(authority.TrustText) || store.Bundle.Version == authority.Bundle.Version);
        store.Save();
        return hasIt;
    }
}
