using System.Security.Cryptography;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A newer trust list is adopted from any source if the CA signed it.</summary>
public sealed class TrustStoreTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public void A_newer_list_is_adopted_saved_and_announced()
    {
        string path = Path.Combine(_swarm.Folder, "trust.json");
        DurableFile.Replace(path, _swarm.Authority.TrustText);
        TrustStore store = TrustStore.Load(path, NullLogger.Instance, _swarm.Time);
        int changes = 0;
        store.Changed += () => changes++;
        string first = store.Text;
        _swarm.Authority.Revoke(new Revocation(PrincipalKind.Agent, "hpc", null, _swarm.Time.GetUtcNow(), "lost"));

        Assert.True(store.TryAdopt(_swarm.Authority.TrustText));
        Assert.False(store.TryAdopt(_swarm.Authority.TrustText));
        Assert.False(store.TryAdopt(first));

        Assert.Equal(1, changes);
        Assert.Equal(2, store.Bundle.Version);
        TrustStore kept = TrustStore.Load(path, NullLogger.Instance, _swarm.Time);
        Assert.Equal("lost", Assert.Single(kept.Bundle.Revocations).Why);
    }

    [Fact]
    public void Refresh_finds_a_list_that_the_operator_installed()
    {
        string path = Path.Combine(_swarm.Folder, "trust.json");
        DurableFile.Replace(path, _swarm.Authority.TrustText);
        TrustStore store = TrustStore.Load(path, NullLogger.Instance, _swarm.Time);
        store.Refresh();
        Assert.Equal(1, store.Bundle.Version);

        _swarm.Authority.Revoke(new Revocation(PrincipalKind.Agent, "hpc", null, _swarm.Time.GetUtcNow(), "lost"));
        DurableFile.Replace(path, _swarm.Authority.TrustText);
        using (File.Open(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            store.Refresh();
            Assert.Equal(1, store.Bundle.Version);
        }

        store.Refresh();

        Assert.Equal(2, store.Bundle.Version);
    }

    [Fact]
    public void A_newer_list_applies_at_once_even_if_saving_fails()
    {
        string path = Path.Combine(_swarm.Folder, "trust.json");
        DurableFile.Replace(path, _swarm.Authority.TrustText);
        TrustStore store = TrustStore.Load(path, NullLogger.Instance, _swarm.Time);
        _swarm.Authority.Revoke(new Revocation(PrincipalKind.Agent, "hpc", null, _swarm.Time.GetUtcNow(), "lost"));

        // The file cannot be replaced, as on a full disk.
        File.Delete(path);
        Directory.CreateDirectory(path);
        Assert.True(store.TryAdopt(_swarm.Authority.TrustText));
        store.Refresh();
        Assert.Equal("lost", Assert.Single(store.Bundle.Revocations).Why);
        Assert.Throws<SwarmException>(store.Save);
        Assert.Equal([path], Directory.GetFileSystemEntries(_swarm.Folder, "trust*"));

        Directory.Delete(path);
        store.Refresh();
        Assert.Equal(2, TrustStore.Load(path, NullLogger.Instance, _swarm.Time).Bundle.Version);
    }

    [Fact]
    public void A_list_of_another_authority_is_refused_even_if_it_names_ours()
    {
        TrustStore store = _swarm.Trust;
        using ECDsa key = CertificateKeys.New();
        TrustBundle forged = _swarm.Authority.Bundle with { Version = 9 };

        Assert.False(store.TryAdopt(SignedTrust.Sign(forged, [key]).Text));
        Assert.Equal(1, store.Bundle.Version);
    }

    [Fact]
    public void A_list_with_anything_changed_is_refused()
    {
        TrustStore store = _swarm.Trust;
        _swarm.Authority.Revoke(new Revocation(PrincipalKind.Agent, "hpc", null, _swarm.Time.GetUtcNow(), "lost"));
        byte[] good = Encoding.UTF8.GetBytes(_swarm.Authority.TrustText);

        Prop.ForAll(Gen.Choose(0, (good.Length * 8) - 1).ToArbitrary(), bit =>
        {
            byte[] corrupt = [.. good];
            corrupt[bit / 8] ^= (byte)(1 << (bit % 8));
            return !store.TryAdopt(Encoding.UTF8.GetString(corrupt)) || HasSameContent(store);
        }).QuickCheckThrowOnFailure();
    }

    [Fact]
    public void The_authority_key_rotates_without_interrupting_agents()
    {
        TrustStore store = _swarm.Trust;
        var old = _swarm.Issue(_swarm.AgentOf("hpc"));
        _swarm.Authority.BeginRotation();
        Assert.True(store.TryAdopt(_swarm.Authority.TrustText));
        Assert.Null(store.Validate(old, []).Reason);
        using CertificateAuthority next = NextSigner();
        using ECDsa key = CertificateKeys.New();
        using var renewed = next.Issue(
            _swarm.AgentOf("hpc"), AuthorityFixture.PublicKeyOf(key), TimeSpan.FromDays(1), []);
        Assert.Null(store.Validate(renewed, []).Reason);

        TrustStore stale = _swarm.Trust;
        TrustStore original = store;
        _swarm.Authority.FinishRotation();
        Assert.True(store.TryAdopt(_swarm.Authority.TrustText));
        Assert.True(stale.TryAdopt(_swarm.Authority.TrustText));

        Assert.NotNull(original.Validate(old, []).Reason);
        Assert.Null(store.Validate(renewed, []).Reason);
    }

    [Fact]
    public void Revocations_made_during_a_rotation_survive_it()
    {
        Revoke("before");
        _swarm.Time.Advance(TimeSpan.FromSeconds(2));
        _swarm.Authority.BeginRotation();
        _swarm.Time.Advance(TimeSpan.FromSeconds(2));
        Revoke("since");

        _swarm.Authority.FinishRotation();

        Assert.Equal(["since"], _swarm.Authority.Bundle.Revocations.Select(one => one.Name));

        void Revoke(string name) => _swarm.Authority.Revoke(
            new Revocation(PrincipalKind.Agent, name, null, _swarm.Time.GetUtcNow(), "lost"));
    }

    [Fact]
    public void Certificates_of_the_old_key_are_rejected_after_rotation()
    {
        TrustStore store = _swarm.Trust;
        CertificateVerdict once = store.Validate(_swarm.Issue(_swarm.AgentOf("hpc")), []);
        _swarm.Authority.BeginRotation();
        Assert.True(store.TryAdopt(_swarm.Authority.TrustText));
        Assert.Null(store.GetRejectionReason(once));

        _swarm.Authority.FinishRotation();
        Assert.True(store.TryAdopt(_swarm.Authority.TrustText));

        Assert.Contains("swarm ca join", store.GetRejectionReason(once), StringComparison.Ordinal);
        Assert.NotNull(store.GetRevocationReason(once));
    }

    [Fact]
    public void An_agent_that_missed_a_rotation_adopts_its_final_list()
    {
        TrustStore stale = _swarm.Trust;
        _swarm.Authority.BeginRotation();
        _swarm.Authority.FinishRotation();

        Assert.True(stale.TryAdopt(_swarm.Authority.TrustText));
        Assert.Single(stale.Bundle.Roots);
    }

    [Fact]
    public void An_interrupted_rotation_resumes()
    {
        string next = Path.Combine(_swarm.Ca, "authority.next.key");
        File.WriteAllText(next, CertificateKeys.New().ExportPkcs8PrivateKeyPem());
        File.SetUnixFileMode(next, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Reopen();
        Assert.False(_swarm.Authority.IsRotating);
        _swarm.Authority.BeginRotation();
        string copy = File.ReadAllText(next);
        _swarm.Authority.FinishRotation();

        File.Copy(Path.Combine(_swarm.Ca, "authority.key"), next, overwrite: true);
        File.WriteAllText(Path.Combine(_swarm.Ca, "authority.key"), CertificateKeys.New().ExportPkcs8PrivateKeyPem());
        Reopen();

        Assert.Equal(copy, File.ReadAllText(next));
        _swarm.Authority.OpenIssuer().Dispose();

        _swarm.Authority.BeginRotation();
        Reopen();
        _swarm.Authority.FinishRotation();
        Reopen();
        _swarm.Authority.OpenIssuer().Dispose();
    }

    [Fact]
    public async Task Concurrent_revocations_all_apply()
    {
        string[] names = [.. Enumerable.Range(0, 12).Select(i => $"pilot-{i}")];

        await Task.WhenAll(names.Select(name => Task.Run(
            () => Authority.Revoke(_swarm.Ca, PrincipalKind.Agent, name, "lost", _swarm.Time))));

        Reopen();
        Assert.Equal(names.Order(), _swarm.Authority.Bundle.Revocations.Select(one => one.Name).Order());
        Assert.Equal(1 + names.Length, _swarm.Authority.Bundle.Version);
    }

    private void Reopen()
    {
        _swarm.Authority.Dispose();
        _swarm.Authority = AuthorityFolder.Open(_swarm.Ca, NullLogger.Instance, _swarm.Time);
    }

    private CertificateAuthority NextSigner()
    {
        using ECDsa key = CertificateKeys.Load(new OwnerOnlyFile(Path.Combine(_swarm.Ca, "authority.next.key"), "key"));
        return new CertificateAuthority(
            _swarm.Authority.Bundle.Swarm,
            System.Security.Cryptography.X509Certificates.ECDsaCertificateExtensions.CopyWithPrivateKey(
                _swarm.Authority.Bundle.Roots[^1], key),
            isRoot: true,
            _swarm.Time);
    }

    // Flipping a bit that JSON or base64 ignores leaves the signed content unchanged.
    private bool HasSameContent(TrustStore store) =>
        store.Bundle.Version == _swarm.Authority.Bundle.Version
        && store.Bundle.Revocations.SequenceEqual(_swarm.Authority.Bundle.Revocations);
}
