using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>A URL whose parts are safe as arguments: none can be taken for an option, a wildcard or a query.</summary>
/// <param name="Scheme">The scheme.</param>
/// <param name="Host">The host with any user and port; empty if the command knows its server.</param>
/// <param name="Path">The path, which starts with '/' and is not percent-encoded.</param>
internal sealed partial record StorageUrl(string Scheme, string Host, string Path)
{
    /// <summary>The URL of its folder.</summary>
    internal StorageUrl Parent => this with { Path = Path[..Math.Max(1, Path.LastIndexOf('/'))] };

    /// <summary>The URL in quotes, for a message.</summary>
    internal string Shown => $"'{Printable.Of(ToString())}'";

    /// <summary>The URL with a percent-encoded path.</summary>
    internal string Escaped => $"{this with { Path = string.Join('/', Path.Split('/').Select(Uri.EscapeDataString)) }}";

    [GeneratedRegex(@"^(?:(?:\w[\w.-]*@)?(?:\w[\w.-]*|\[[0-9a-fA-F:.]+\])(?::[0-9]{1,5})?)?\z")]
    private static partial Regex HostForm { get; }

    /// <exception cref="SwarmException">It is malformed.</exception>
    internal static StorageUrl Of(DataRef.Uri remote, bool needsHost)
    {
        string[] parts = remote.Rest.Split('/', 2);
        return HostForm.IsMatch(parts[0]) && !(needsHost && parts[0].Length == 0)
            ? new StorageUrl(remote.Scheme, parts[0], "/").Below(parts is [_, var path] ? path : "")
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(remote.Redacted)}' does not have the form {remote.Scheme}://HOST[:PORT]/PATH");
    }

    /// <summary>The URL of a path below this one.</summary>
    /// <exception cref="SwarmException">A command could take it for another place.</exception>
    internal StorageUrl Below(string path)
    {
        if (path.Length == 0)
        {
            return this;
        }

        // A command or its server may decode '%2e%2e', and so leave the prefix of a credential.
        return RefPath.IsPlain(path) && !path.AsSpan().ContainsAny('*', '?')
            && !Uri.UnescapeDataString(path).Split('/', '\\', ';').Contains("..")
            ? this with { Path = $"{Path.TrimEnd('/')}/{path}" }
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"{Shown} has the path '{Printable.Of(path, 200)}', which no command can be given; "
                + "use names without '*', '?' and '..'");
    }

    /// <inheritdoc/>
    public override string ToString() => StorageSchemes.Spell(Scheme, Host + Path);
}
