using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>
/// A reference to data: a folder of the running agent (<c>@agentdir/x</c>), a path at an agent (<c>B://x</c>), a URI
/// (<c>file:///x</c>), a bundled file (<c>x</c>), or another activity's output.
/// </summary>
/// <remarks>
/// References have their own parser because <see cref="System.Uri"/> lowercases names and treats <c>B://file</c> as a
/// host. A reference cannot escape its root: <c>..</c> is resolved where possible and rejected otherwise. A reference
/// to a single file may end with its digest: <c>file:///x#sha256=…</c>. A URL whose scheme is not built in, and so
/// could be an agent's name, is written <c>url:root://host//x</c>.
/// </remarks>
public closed record DataRef
{
    /// <summary>The scheme of a reference to an activity's output.</summary>
    public const string ActivityScheme = "activity";

    private const string DigestMark = "#sha256=";
    private const string HiddenQuery = "?***";

    private static readonly string[] s_reservedSchemes =
        ["file", "local", "globus", "rsync", "sftp", "http", "https", "git", "s3", "cas", ActivityScheme];

    /// <summary>The last segment of the path, which is the default name of the staged file.</summary>
    public abstract string BaseName { get; }

    /// <summary>The digest that the file must have; null if none was specified.</summary>
    public Digest? Digest { get; init; }

    /// <summary>Its text for messages, logs and listings: a URL's password and query string are hidden.</summary>
    public string Redacted => HidePasswords(
        this is Uri { IsWeb: true } web && web.Rest.IndexOf('?') is >= 0 and var query
            ? $"{web.Scheme}://{web.Rest[..query]}{HiddenQuery}{DigestSuffix}" : ToString());

    private string DigestSuffix => Digest is { } expected ? $"{DigestMark}{expected}" : "";

    /// <summary>A path below one of the running agent's folders.</summary>
    /// <param name="Root">Which folder.</param>
    /// <param name="Path">The path below it; empty for the folder itself.</param>
    public sealed record Folder(NamedFolder Root, string Path) : DataRef
    {
        /// <inheritdoc/>
        public override string BaseName => RefPath.BaseName(Path);

        /// <inheritdoc/>
        public override string ToString() =>
            RefPath.Join("@" + Root.ToString().ToLowerInvariant(), Path) + DigestSuffix;
    }

    /// <summary>A path at an agent that is selected by name, alias or tag.</summary>
    /// <param name="Place">The agent.</param>
    /// <param name="Path">The path, either below the agent's root or absolute.</param>
    /// <param name="IsAbsolute">Whether the path begins at the root of the agent's file system (<c>B:///x</c>).</param>
    public sealed record At(Placement Place, string Path, bool IsAbsolute) : DataRef
    {
        /// <inheritdoc/>
        public override string BaseName => RefPath.BaseName(Path);

        /// <inheritdoc/>
        public override string ToString() => $"{Place}://{(IsAbsolute ? "/" : "")}{Path}{DigestSuffix}";
    }

    /// <summary>A URI with a registered scheme; its case is kept.</summary>
    /// <param name="Scheme">The scheme, in lower case.</param>
    /// <param name="Rest">What follows <c>://</c>.</param>
    public sealed record Uri(string Scheme, string Rest) : DataRef
    {
        /// <inheritdoc/>
        /// <remarks>That of a web address is percent-decoded, if the result is a plain file name.</remarks>
        public override string BaseName
        {
            get
            {
                string name = RefPath.BaseName(Rest.Split('?', '#')[0]);
                return IsWeb && System.Uri.UnescapeDataString(name) is var decoded
                    && !decoded.Contains('/', StringComparison.Ordinal) && RefPath.IsPlain(decoded) ? decoded : name;
            }
        }

        internal bool IsWeb => Scheme is "http" or "https";

        /// <summary>Whether its scheme is one of the <see cref="StorageSchemes"/>.</summary>
        internal bool IsMarked => !StorageSchemes.IsBuiltIn(Scheme);

        /// <summary>Its text for other programs, without the mark.</summary>
        internal string Url => StorageSchemes.Spell(Scheme, Rest) + DigestSuffix;

        /// <inheritdoc/>
        public override string ToString() => IsMarked ? StorageSchemes.Mark + Url : Url;
    }

    /// <summary>A file or folder beside the campaign file; it is uploaded with the campaign.</summary>
    /// <param name="Path">Its path from the campaign's folder.</param>
    public sealed record Relative(string Path) : DataRef
    {
        /// <inheritdoc/>
        public override string BaseName => RefPath.BaseName(Path);

        /// <inheritdoc/>
        public override string ToString() => Path + DigestSuffix;
    }

    /// <summary>The outputs of another activity: all of them, or one file or folder.</summary>
    /// <param name="Activity">The name of the producing activity.</param>
    /// <param name="Path">The path within its outputs; empty for all.</param>
    public sealed record Output(string Activity, string Path) : DataRef
    {
        /// <inheritdoc/>
        public override string BaseName => RefPath.BaseName(Path);

        /// <summary>Formats the reference. The activity's name is percent-encoded and the path is not.</summary>
        public override string ToString() =>
            RefPath.Join($"{ActivityScheme}://{System.Uri.EscapeDataString(Activity)}", Path) + DigestSuffix;
    }

    /// <summary>Whether a name is a reserved URI scheme, and so cannot be an agent's name or alias.</summary>
    public static bool IsReservedScheme(string word) =>
        s_reservedSchemes.Contains(word, StringComparer.OrdinalIgnoreCase);

    /// <summary>Hides the password of every URL in a text, and the query string of HTTP and HTTPS URLs.</summary>
    public static string Redact(string text) => HidePasswords(text.Contains('?', StringComparison.Ordinal)
        ? Regex.Replace(
            text,
            @"(https?://[^\s?""]+)\?[^\s'""]+(?:'+[^\s'"":;,.)][^\s'""]*)*",
            "$1" + HiddenQuery,
            RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)
        : text);

    /// <summary>Describes a digest mismatch. Returns null if the digest matches or none was specified.</summary>
    public string? WhyNot(Digest found) => Digest is not { } expected || expected == found ? null
        : $"'{Printable.Of((this with { Digest = null }).Redacted)}' has the digest {found}, not {expected}: it "
            + "changed, or the campaign names another file";

    /// <summary>Parses a reference.</summary>
    /// <exception cref="FormatException">The text is not a valid reference.</exception>
    public static DataRef Parse(string text)
    {
        int mark = text?.LastIndexOf(DigestMark, StringComparison.Ordinal) ?? -1;
        return mark < 0 ? ParseLocation(text)
            : Model.Digest.TryParse(text![(mark + DigestMark.Length)..], out Digest expected)
                ? ParseLocation(text[..mark]) with { Digest = expected }
            : throw new FormatException(
                $"'{Printable.Of(Redact(text), 200)}' does not end in a valid digest: write 64 hexadecimal digits "
                + $"after '{DigestMark}'");
    }

    private static string HidePasswords(string text) =>
        text.Contains("://", StringComparison.Ordinal) && text.Contains('@', StringComparison.Ordinal)
            ? Regex.Replace(text, @"(://[^\s/?:@]*:)[^\s/?]*@", "$1***@", RegexOptions.NonBacktracking) : text;

    private static DataRef ParseLocation(string? text)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            throw new FormatException("a data reference is empty");
        }

        int scheme = text.IndexOf("://", StringComparison.Ordinal);
        return text[0] == '@' ? ParseFolder(text)
            : scheme >= 0 ? ParseUri(text, text[..scheme], text[(scheme + 3)..])
            : ParseRelative(text);
    }

    private static Folder ParseFolder(string text)
    {
        int slash = text.IndexOf('/');
        string word = slash < 0 ? text[1..] : text[1..slash];
        foreach (NamedFolder folder in Enum.GetValues<NamedFolder>())
        {
            if (word.Equals(folder.ToString(), StringComparison.OrdinalIgnoreCase))
            {
                return new Folder(folder, slash < 0 ? "" : RefPath.Normalize(text[(slash + 1)..], text));
            }
        }

        throw new FormatException(
            $"'{Printable.Of(text)}' names no folder: use @agentdir, @workingdir or @outputdir");
    }

    private static DataRef ParseUri(string text, string scheme, string rest)
    {
        if (scheme.Equals(ActivityScheme, StringComparison.OrdinalIgnoreCase))
        {
            // After a third '/' the path is percent-encoded too, so that any file name can be used in a command line.
            bool isEncoded = rest.StartsWith('/');
            string[] parts = rest[(isEncoded ? 1 : 0)..].Split('/', 2);
            string below = parts.Length == 1 ? "" : isEncoded ? System.Uri.UnescapeDataString(parts[1]) : parts[1];
            return new Output(System.Uri.UnescapeDataString(parts[0]), RefPath.Normalize(below, text));
        }

        if (scheme.Length == 0)
        {
            throw new FormatException($"'{Printable.Of(text)}' names no agent: write AGENT://path");
        }

        if (IsReservedScheme(scheme))
        {
            return ParseRegistered(text, scheme.ToLowerInvariant(), rest);
        }

        if (scheme.StartsWith(StorageSchemes.Mark, StringComparison.Ordinal))
        {
            return StorageSchemes.UrlOf(scheme[StorageSchemes.Mark.Length..].ToLowerInvariant(), rest);
        }

        bool absolute = rest.StartsWith('/');
        string path = RefPath.Normalize(rest, text);
        return path.Length > 0 || !absolute
            ? new At(Placement.Parse(scheme), path, absolute)
            : throw new FormatException($"'{Printable.Of(text)}' names no file");
    }

    private static Uri ParseRegistered(string text, string scheme, string rest)
    {
        RefPath.RefuseControls(rest, Redact(text));
        if (scheme is "file" or "local")
        {
            return rest.StartsWith('/')
                ? new Uri(scheme, "/" + RefPath.Normalize(rest, text))
                : throw new FormatException($"'{Printable.Of(text)}' is not absolute: write {scheme}:///path");
        }

        return rest.Length > 0 ? new Uri(scheme, rest) : throw new FormatException($"'{text}' has no path");
    }

    private static Relative ParseRelative(string text)
    {
        if (text[0] == '/')
        {
            throw new FormatException(
                $"'{Printable.Of(text)}' is an absolute path: write file://{Printable.Of(text)} for a file that every "
                + "agent has, or AGENT://path for one that an agent has");
        }

        string path = RefPath.Normalize(text, text);
        return path.Length > 0 ? new Relative(path) : throw new FormatException($"'{text}' names no file");
    }
}
