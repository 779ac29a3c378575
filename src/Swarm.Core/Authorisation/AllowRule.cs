namespace Swarm.Core.Authorisation;

/// <summary>
/// One rule of an agent's <c>allow</c> policy. An empty list or a limit of 0 means no restriction; only the owners are
/// required.
/// </summary>
/// <param name="Owners">
/// User names, <c>@GROUP</c>, <c>*</c> for every user of the swarm, <c>user@SITE</c>, or <c>*@SITE</c>.
/// </param>
public sealed record AllowRule(IReadOnlyList<string> Owners)
{
    /// <summary>Matches every user.</summary>
    public const string AnyUser = "*";

    /// <summary>The prefix of a group name.</summary>
    public const char GroupPrefix = '@';

    /// <summary>Matches everything below an agent's root.</summary>
    public const string WholeRoot = ".";

    private const string ProgramPlugin = "shell";
    private const string ShellOption = "shell";

    /// <summary>
    /// The allowed plugins. If the list is empty and <see cref="Executables"/> is not, only <c>shell</c> is allowed.
    /// </summary>
    public IReadOnlyList<string> Plugins { get; init; } = [];

    /// <summary>
    /// The programs that the <c>shell</c> plugin may start, as activities name them: <c>python3</c>, or
    /// <c>/opt/tools/*</c> for everything below a folder. Allowing a shell allows every program.
    /// </summary>
    public IReadOnlyList<string> Executables { get; init; } = [];

    /// <summary>
    /// The folders that references may read and write: relative to the agent's root, or absolute. <c>.</c> is the whole
    /// root.
    /// </summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>The maximum cores of one activity, in thousandths.</summary>
    public long MilliCores { get; init; }

    /// <summary>The maximum memory of one activity, in bytes.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>
    /// The maximum time limit of one activity, in microseconds. If set, every activity must have a time limit.
    /// </summary>
    public long MaxMicros { get; init; }

    /// <summary>The maximum total size of an owner's outputs stored on the agent, in bytes.</summary>
    public long KeptBytes { get; init; }

    public bool AppliesTo(CampaignOwner owner)
    {
        if (owner.Site is { } site)
        {
            return Owners.Contains(owner.Name) || Owners.Contains(SiteNames.Owner(AnyUser, site));
        }

        foreach (string one in Owners)
        {
            if (one == AnyUser
                || (one.StartsWith(GroupPrefix) ? owner.IsInGroup(one[1..]) : owner.IsNamed && one == owner.Name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Describes how an activity exceeds the rule, as a clause; null if it is allowed.</summary>
    public string? GetRefusalReason(ActivitySpec activity) =>
        !IsListed(EffectivePlugins, activity.Plugin)
            ? $"only the plugins {Quote(EffectivePlugins)}, not '{activity.Plugin}'"
        : activity.IsGenerated && !IsListed(EffectivePlugins, Expansion.Plugin)
            ? $"no generated work, because its plugins do not include '{Expansion.Plugin}'"
        : EffectivePlugins.Count > 0 && EnvironmentOptions.FindMissingPlugin(activity, EffectivePlugins) is { } provider
            ? $"no such environment, because its plugins do not include '{provider}'"
        : Executables.Count > 0 && activity.Plugin == ProgramPlugin ? CheckProgram(activity) ?? CheckLimits(activity)
        : CheckLimits(activity);

    /// <summary>Whether a path may be referenced. It is relative to the agent's root, or absolute.</summary>
    public bool MayUse(string path) => Data.Count == 0 || Data.Any(root =>
        root == WholeRoot ? !path.StartsWith('/') : RefPath.IsWithin(path, root));

    // Other plugins can start programs too, and Executables is not enforced for them.
    private IReadOnlyList<string> EffectivePlugins =>
        Plugins.Count == 0 && Executables.Count > 0 ? [ProgramPlugin] : Plugins;

    private string? CheckLimits(ActivitySpec activity) =>
        MilliCores > 0 && activity.Resources.MilliCores > MilliCores
            ? $"{MilliCores / 1000.0:0.###} cores, not {activity.Resources.Cores:0.###}"
        : MemoryBytes > 0 && activity.Resources.MemoryBytes > MemoryBytes
            ? $"{MemoryBytes >> 20} MiB of memory, not {activity.Resources.MemoryBytes >> 20}"
        : MaxMicros > 0 && (activity.TimeLimit is not { } limit || limit.TotalMicroseconds > MaxMicros)
            ? $"a time limit of at most {MaxMicros / 3.6e9:0.###} hours, and the activity has "
                + (activity.TimeLimit is { } actual ? $"{actual.TotalHours:0.###}"
                    : activity.Steers is null ? "none" : "none; set the campaign's Detached.Within")
        : null;

    // A path with '..' could escape an allowed folder. A bare name could resolve to a bundled file, or be redirected by
    // the activity's environment variables.
    private string? CheckProgram(ActivitySpec activity)
    {
        string program = activity.Options.TryGetValue(ShellOption, out string? shell) ? shell
            : activity.Arguments.Count > 0 ? activity.Arguments[0] : "";
        string shown = Printable.Of(program, 60);
        bool hasParentSegment = program.Split('/').Contains("..", StringComparer.Ordinal);
        return !Executables.Any(allowed => allowed == program
            || (!hasParentSegment && allowed.EndsWith("/*", StringComparison.Ordinal)
                && program.StartsWith(allowed[..^1], StringComparison.Ordinal)))
                ? $"only the programs {Quote(Executables)}, not '{shown}'"
            : activity.Inputs.Any(input => RefPath.IsWithin(program, input.Ref.ToString()!) || input.Name == program)
                ? $"no program that is an input of the activity, such as '{shown}'"
            : activity.Environment.Keys.FirstOrDefault(AffectsProgramLookup) is { } variable
                ? $"no variable that changes which program is loaded, such as '{Printable.Of(variable, 60)}'"
            : null;
    }

    private static bool AffectsProgramLookup(string variable) =>
        variable == "PATH" || variable.StartsWith("LD_", StringComparison.Ordinal);

    private static bool IsListed(IReadOnlyList<string> names, string name) =>
        names.Count == 0 || names.Contains(name, StringComparer.Ordinal);

    private static string Quote(IReadOnlyList<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));
}
