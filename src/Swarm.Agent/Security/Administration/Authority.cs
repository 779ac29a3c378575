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
    /// <paramref name="reason"/>.
    /// </summary>
    /// <exception cref="SwarmException">There is no CA, or the text is neither a name nor a serial number.</exception>
    public static void Revoke(string folder, PrincipalKind kind, string nameOrSerial, string reason, TimeProvider time)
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
            kind, isSerial ? "" : nameOrSerial, isSerial ? nameOrSerial : null, time.GetUtcNow(), reason));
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
