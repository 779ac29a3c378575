using Xunit;

namespace Swarm.Tests;

/// <summary>Skips a test while it runs.</summary>
internal static class Skips
{
    /// <summary>Skips it if there is a reason.</summary>
    internal static void For(string? reason) => Assert.SkipWhen(reason is not null, reason ?? "");
}
