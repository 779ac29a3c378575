using Swarm.Agent.Platform;

namespace Swarm.Agent.Security.Identity;

/// <summary>The token file of an external broker.</summary>
internal static class TokenFile
{
    /// <summary>Reads the token.</summary>
    /// <returns>Null if no file is configured.</returns>
    /// <exception cref="SwarmException">The file is missing, empty, or accessible to other users.</exception>
    internal static string? Read(string? path)
    {
        if (path is null)
        {
            return null;
        }

        string token = new OwnerOnlyFile(path, "the token file (pool.tokenFile)").Read().Trim();
        return token.Length > 0
            ? token
            : throw new SwarmException(
                ErrorCode.BrokerRefused, $"the token file '{path}' is empty: write the broker's token into it");
    }
}
