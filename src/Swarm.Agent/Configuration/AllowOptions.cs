using Swarm.Core.Authorisation;

namespace Swarm.Agent.Configuration;

/// <summary>
/// An authorization rule: what some owners may run on this agent. The owners are required; omitted fields are
/// unrestricted.
/// </summary>
public sealed record AllowOptions
{
    private const double MaxHours = 1e6;
    private const double MaxCores = 100_000;
    private const double MicrosPerHour = 3.6e9;

    /// <summary>
    /// Names of users, <c>@GROUP</c>, or <c>*</c> for every user that the swarm's authority knows. Users of a linked
    /// site match only <c>user@SITE</c> and <c>*@SITE</c>.
    /// </summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>The plugins that may be used. Default: all that the agent offers.</summary>
    public IReadOnlyList<string> Plugins { get; init; } = [];

    /// <summary>
    /// The programs that the <c>shell</c> plugin may start, as activities name them: <c>python3</c>, or
    /// <c>/opt/tools/*</c> for all below a folder. Allowing a shell allows everything. Default: any.
    /// </summary>
    public IReadOnlyList<string> Executables { get; init; } = [];

    /// <summary>
    /// The folders that <c>AGENT://path</c> references may read and write: relative to the root, or absolute with a
    /// leading <c>/</c>. <c>.</c> is the whole root. Default: any. Without it, a sandboxed user reads only their own
    /// files and the world-readable ones of operators.
    /// </summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>The most cores that one activity may request. Default: no limit.</summary>
    public double Cores { get; init; }

    /// <summary>The most memory that one activity may request, in MiB. Default: no limit.</summary>
    public long MemoryMib { get; init; }

    /// <summary>
    /// The maximum time limit of one activity, in hours. If set, activities without a time limit are refused. Default:
    /// no limit.
    /// </summary>
    public double Hours { get; init; }

    /// <summary>
    /// The quota for one owner's stored outputs, in MiB. Activities that are running when it is reached still keep
    /// their outputs. Default: no limit.
    /// </summary>
    public long KeepMib { get; init; }

    internal AllowRule Rule => new(Owners)
    {
        Plugins = Plugins,
        Executables = Executables,
        Data = [.. Data.Select(root => root == AllowRule.WholeRoot ? root : NormalizeFolder(root)!)],
        MilliCores = (long)(Cores * 1000),
        MemoryBytes = MemoryMib << 20,
        MaxMicros = (long)(Hours * MicrosPerHour),
        KeptBytes = KeepMib << 20,
    };

    /// <summary>The rule's configuration errors, each with its key and the allowed values.</summary>
    internal IEnumerable<string> Problems(string key)
    {
        if (Owners.Count == 0)
        {
            yield return $"'{key}.owners' is empty; name users, '@GROUP' or '*'";
        }

        foreach (string owner in Owners.Where(owner => !IsOwner(owner)))
        {
            yield return $"'{key}.owners' has '{Printable.Of(owner, 60)}'; a user or '@GROUP' is written in a-z, 0-9, "
                + "'-' and '_', '*' matches every user of this swarm, "
                + "and 'user@SITE' or '*@SITE' those of a linked site";
        }

        foreach (string root in Data.Where(root => NormalizeFolder(root) is null))
        {
            yield return $"'{key}.data' has '{Printable.Of(root, 60)}'; write a folder without '..', or '.'";
        }

        foreach (string list in (string[])[.. Plugins.Where(IsBlank).Select(_ => "plugins"),
            .. Executables.Where(IsBlank).Select(_ => "executables")])
        {
            yield return $"'{key}.{list}' has an empty entry; remove it";
        }

        (string Name, string Allowed, bool IsWrong)[] limits =
        [
            ("cores", $"0 to {MaxCores}", Cores is not (>= 0 and <= MaxCores)),
            ("memoryMib", "0 or more", MemoryMib is < 0 or > long.MaxValue >> 20),
            ("hours", $"0 to {MaxHours}", Hours is not (>= 0 and <= MaxHours)),
            ("keepMib", "0 or more", KeepMib is < 0 or > long.MaxValue >> 20),
        ];
        foreach ((string name, string allowed, bool isWrong) in limits)
        {
            if (isWrong)
            {
                yield return $"'{key}.{name}' is out of its range; {allowed} is allowed";
            }
        }
    }

    private static bool IsOwner(string owner) =>
        owner == AllowRule.AnyUser
        || SiteNames.IsOwner(owner)
        || (owner.StartsWith("*@", StringComparison.Ordinal) && SiteNames.IsValid(owner[2..]))
        || AgentId.TryParse(owner.StartsWith(AllowRule.GroupPrefix) ? owner[1..] : owner, out _);

    private static bool IsBlank(string text) => string.IsNullOrWhiteSpace(text);

    private static string? NormalizeFolder(string root)
    {
        try
        {
            string normalized = RefPath.Normalize(root, root);
            return IsBlank(root)
                ? null : root.StartsWith('/') ? "/" + normalized : normalized.Length > 0 ? normalized : ".";
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
