using System.Text;
using System.Text.Json.Nodes;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>Saving and restoring the CA, and what two copies of it make of each other's lists.</summary>
public sealed class AuthorityRecoveryTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    private string Copy => Path.Combine(_swarm.Folder, "restored");

    [Fact]
    public void A_restored_CA_keeps_later_revocations_and_signs_for_the_swarm()
    {
        string key = Save();
        string saved = ListOf(_swarm.Ca);
        Revoke(_swarm.Ca, "early");
        string typed = key.ToUpperInvariant()["swarm-recovery-".Length..].Replace('-', ' ');

        Assert.Equal("ann", Restore(typed, "", "{}", saved, ListOf(_swarm.Ca)));
        Revoke(Copy, "late");
        Restore($"recovery key  {key}", saved);

        Assert.True(_swarm.Trust.TryAdopt(ListOf(Copy)));
        Assert.Equal(["early", "late"], RevokedIn(Copy));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode($"{Copy}/authority.key"));
    }

    [Fact]
    public void The_list_holds_neither_the_CAs_key_nor_the_recovery_key()
    {
        string key = Save();

        string visible = Decode((string)JsonNode.Parse(ListOf(_swarm.Ca))!["document"]!)
            + Decode(BundleOf(_swarm.Ca).Saved!.Box);

        Assert.DoesNotContain(File.ReadAllLines($"{_swarm.Ca}/authority.key")[1], visible, StringComparison.Ordinal);
        Assert.DoesNotContain(key[^11..], visible, StringComparison.Ordinal);

        static string Decode(string text) => Encoding.Latin1.GetString(Convert.FromBase64String(text));
    }

    [Fact]
    public void A_wrong_key_writes_nothing_and_another_CA_is_not_replaced()
    {
        string earlier = Save();
        string key = Save();

        Assert.Throws<FormatException>(() => Restore(key[..^1], ListOf(_swarm.Ca)));
        AssertRefused("does not open", () => Restore(earlier, ListOf(_swarm.Ca)));
        Assert.False(Directory.Exists(Copy));
        Authority.Create(Copy, "other", _swarm.Time);
        AssertRefused("another CA", () => Restore(key, ListOf(_swarm.Ca)));
    }

    [Fact]
    public void A_rotation_outdates_the_copy_until_it_is_saved_again()
    {
        Assert.Matches("CA has one copy:", Finding());
        string old = Save();
        Assert.Null(Finding());
        Assert.Matches("no other member", Finding(members: 1));

        Authority.Rotate(_swarm.Ca, finish: false, _swarm.Time);

        Assert.Matches("since its key was rotated", Finding());
        AssertRefused("was rotated after", () => Restore(old, ListOf(_swarm.Ca)));
        string key = Save();
        Authority.Rotate(_swarm.Ca, finish: true, _swarm.Time);
        Assert.Null(Finding());
        Restore(key, ListOf(_swarm.Ca));
        Assert.Equal(ListOf(_swarm.Ca), ListOf(Copy));

        string? Finding(int members = 2) => CertificateChecks.OfCopies(BundleOf(_swarm.Ca), members)?.What;
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("a b", "c")]
    [InlineData("a", "b c")]
    public void Two_copies_that_signed_apart_lose_no_revocation(string here, string there)
    {
        Restore(Save(), ListOf(_swarm.Ca));
        Revoke(_swarm.Ca, here);
        Revoke(Copy, there);

        Authority.Merge(_swarm.Ca, ListOf(Copy), _swarm.Time);
        Authority.Merge(Copy, ListOf(_swarm.Ca), _swarm.Time);

        Assert.Equal($"{here} {there}".Split(' '), RevokedIn(Copy));
        Assert.Equal(ListOf(_swarm.Ca), ListOf(Copy));
    }

    [Fact]
    public void A_rotation_survives_a_merge_and_stops_the_other_copy()
    {
        Restore(Save(), ListOf(_swarm.Ca));
        Authority.Rotate(Copy, finish: false, _swarm.Time);
        Revoke(_swarm.Ca, "a b");

        Authority.Merge(Copy, ListOf(_swarm.Ca), _swarm.Time);

        Assert.Equal((2, 2), (BundleOf(Copy).Roots.Count, BundleOf(Copy).Revocations.Count));
        AssertRefused("has rotated", () => Authority.Merge(_swarm.Ca, ListOf(Copy), _swarm.Time));
    }

    [Fact]
    public void A_list_that_the_CA_did_not_sign_is_neither_restored_nor_merged()
    {
        string key = Save();
        string unsigned = SignedTrust.Sign(BundleOf(_swarm.Ca) with { Version = 99 }, []).Text;

        Restore(key, unsigned, ListOf(_swarm.Ca));

        Assert.Equal(ListOf(_swarm.Ca), ListOf(Copy));
    }

    public void Dispose() => _swarm.Dispose();

    private static void AssertRefused(string fragment, Action action) =>
        Assert.Contains(fragment, Assert.Throws<SwarmException>(action).Message, StringComparison.Ordinal);

    private string Save() => AuthorityRecovery.Save(_swarm.Ca, "ann", _swarm.Time);

    private string Restore(string key, params string[] lists) =>
        AuthorityRecovery.Restore(Copy, key, lists, _swarm.Time);

    private void Revoke(string folder, string names) =>
        Array.ForEach(names.Split(' '), name => Authority.Revoke(folder, PrincipalKind.Agent, name, "", _swarm.Time));

    private string ListOf(string folder) => Authority.ReadTrustList(folder, _swarm.Time);

    private TrustBundle BundleOf(string folder) => SignedTrust.Parse(ListOf(folder)).Bundle;

    private string[] RevokedIn(string folder) => [.. BundleOf(folder).Revocations.Select(one => one.Name).Order()];
}
