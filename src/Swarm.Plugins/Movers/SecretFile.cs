using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Reads a one-line secret at each use, so that it can be replaced while the agent runs.</summary>
internal static class SecretFile
{
    private const int MaxBytes = 64 * 1024;

    /// <summary>The secret, without surrounding white space.</summary>
    /// <exception cref="SwarmException">The file is unusable; the message names the setting.</exception>
    internal static string Read(string? path, string setting) =>
        ReadText(path, setting).Trim() is { Length: > 0 } secret && !secret.Any(char.IsControl)
            ? secret
            : throw new SwarmException(
                ErrorCode.CannotStart, $"{setting} names '{path}', which must hold the secret alone, on one line");

    /// <summary>The text of a file that only its owner can read; empty if it is too large.</summary>
    /// <exception cref="SwarmException">The file is unusable; the message names the setting.</exception>
    internal static string ReadText(string? path, string setting)
    {
        try
        {
            if (path is null || !File.Exists(path))
            {
                throw Unusable(path is null ? "is not set" : $"names '{path}', which does not exist");
            }

            if ((File.GetUnixFileMode(path) & (UnixFileMode.GroupRead | UnixFileMode.OtherRead)) != 0)
            {
                throw Unusable($"names '{path}', which other users can read: chmod 600 it");
            }

            return new FileInfo(path).Length <= MaxBytes ? File.ReadAllText(path) : "";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Unusable($"names '{path}', which cannot be read: {failure.Message}");
        }

        SwarmException Unusable(string why) => new(ErrorCode.CannotStart, $"{setting} {why}");
    }

    /// <summary>The message with which a check fails; empty if it passes.</summary>
    internal static IEnumerable<string> ProblemOf(Action check)
    {
        try
        {
            check();
            return [];
        }
        catch (SwarmException unusable)
        {
            return [unusable.Message];
        }
    }
}
