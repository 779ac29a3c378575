namespace Swarm.Agent.Security.Trust;

/// <summary>The CA's keys, encrypted under a random recovery key. The trust list carries them to all members.</summary>
/// <param name="Root">The hexadecimal fingerprint of the newest root whose key it holds.</param>
/// <param name="At">When it was saved.</param>
/// <param name="Box">The ciphertext, in Base64.</param>
internal sealed record SavedAuthority(string Root, DateTimeOffset At, string Box);
