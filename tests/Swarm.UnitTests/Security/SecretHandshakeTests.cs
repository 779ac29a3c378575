using System.Security.Cryptography;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Identity;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>Proofs are bound to the nonces, names, certificate and direction; pending handshakes are bounded.</summary>
public sealed class SecretHandshakeTests
{
    private static readonly AgentId Alice = AgentId.Parse("alice");
    private static readonly AgentId Bob = AgentId.Parse("bob");
    private readonly byte[] _key = RandomBytes.New(SwarmSecret.SizeBytes);

    private SwarmSecret Secret => new(_key);

    [Fact]
    public void The_proof_covers_exactly_the_specified_bytes()
    {
        SecretHandshake handshake = New();
        byte[] statement =
        [
            .. "swarm hello\0"u8, .. handshake.NonceA.ToArray(), .. handshake.NonceB.ToArray(),
            .. handshake.Certificate.ToArray(), .. "alice\0bob"u8,
        ];

        Assert.Equal(HMACSHA256.HashData(_key, statement), handshake.ProveHello(Secret));
        statement = [.. "swarm enter"u8, .. statement[11..]];
        Assert.Equal(HMACSHA256.HashData(_key, statement), handshake.ProveEnter(Secret));
    }

    [Fact]
    public void A_proof_is_invalid_in_another_handshake_or_direction()
    {
        SecretHandshake handshake = New();
        byte[] hello = handshake.ProveHello(Secret);
        SecretHandshake[] others =
        [
            handshake with { NonceA = RandomBytes.NewNonce() },
            handshake with { NonceB = RandomBytes.NewNonce() },
            handshake with { Certificate = RandomBytes.NewNonce() },
            handshake with { Caller = Bob, Callee = Alice },
            handshake with { Callee = AgentId.Parse("carol") },
        ];

        Assert.True(handshake.AcceptsHello(Secret, hello));
        Assert.False(handshake.AcceptsEnter(Secret, hello));
        Assert.All(others, other => Assert.False(other.AcceptsHello(Secret, hello)));
        Assert.False(handshake.AcceptsHello(new SwarmSecret(RandomBytes.New(32)), hello));
    }

    [Fact]
    public void Pending_handshakes_are_single_use_and_bounded()
    {
        PendingHandshakes pending = new(TimeProvider.System);
        SecretHandshake first = pending.Begin(RandomBytes.NewNonce(), RandomBytes.NewNonce(), Alice, Bob);
        SecretHandshake second = pending.Begin(RandomBytes.NewNonce(), RandomBytes.NewNonce(), Alice, Bob);

        Assert.Equal(second, pending.Take(second.NonceB));
        Assert.Null(pending.Take(second.NonceB));
        Assert.Null(pending.Take(RandomBytes.NewNonce()));
        for (int i = 0; i < 256; i++)
        {
            pending.Begin(RandomBytes.NewNonce(), RandomBytes.NewNonce(), Alice, Bob);
        }

        Assert.Null(pending.Take(first.NonceB));
    }

    private static SecretHandshake New() =>
        new(RandomBytes.NewNonce(), RandomBytes.NewNonce(), RandomBytes.NewNonce(), Alice, Bob);
}
