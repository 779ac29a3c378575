using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>A parsed reference of the form <c>scheme://[user@]host[:port]/path</c>.</summary>
/// <param name="User">The login name; empty if not given.</param>
/// <param name="Name">The host.</param>
/// <param name="Port">The port; 0 for the default.</param>
/// <param name="Path">The text after the first <c>/</c> that follows the host.</param>
internal sealed record RemoteHost(string User, string Name, int Port, string Path)
{
    // Neither user nor host may start with '-', which a program would parse as an option.
    private static readonly Regex s_form = new(
        @"^(?:(?<user>[\w][\w.-]*)@)?(?<host>[\w][\w.-]*|\[[0-9a-fA-F:.]+\])(?::(?<port>\d{1,5}))?/(?<path>.+)$",
        RegexOptions.CultureInvariant);

    /// <summary>The user and the host as programs take them.</summary>
    internal string Login => User.Length == 0 ? Name : $"{User}@{Name}";

    /// <summary>A listed path relative to the folder that was listed; empty for the root itself.</summary>
    /// <exception cref="SwarmException">It is not in that folder.</exception>
    internal static string PathBelow(string root, string path) =>
        path == root ? ""
        : root == "." && !path.StartsWith("./", StringComparison.Ordinal) ? path
        : path.StartsWith($"{root}/", StringComparison.Ordinal) ? path[(root.Length + 1)..]
        : throw new SwarmException(
            ErrorCode.TransferFailed, $"the listing of '{Printable.Of(root)}' has the entry '{Printable.Of(path)}'");

    /// <summary>Parses a reference.</summary>
    /// <exception cref="SwarmException">It is malformed or contains a wildcard.</exception>
    internal static RemoteHost Of(DataRef.Uri remote)
    {
        Match match = s_form.Match(remote.Rest);
        string path = match.Groups["path"].Value;
        if (!match.Success || path.Split('/').Contains(".."))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(remote.ToString())}' does not have the form "
                + $"{remote.Scheme}://[USER@]HOST[:PORT]/PATH");
        }

        return path.AsSpan().IndexOfAny('*', '?', '[') < 0
            ? new RemoteHost(
                match.Groups["user"].Value,
                match.Groups["host"].Value,
                int.TryParse(match.Groups["port"].Value, CultureInfo.InvariantCulture, out int port) ? port : 0,
                path.TrimEnd('/'))
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(remote.ToString())}' has a '*', '?' or '[': name one file or folder");
    }
}
