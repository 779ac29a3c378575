using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Computes the <see cref="CallKey"/> of each activity whose calls reach the same code.</summary>
internal sealed partial class CallKeys
{
    private const int DigestLength = 32;
    private const int MemberDigestLength = 6;

    // The log holds the names for each activity, so only the first few activities list many.
    private const int DetailedActivities = 16;
    private const int ManyMembers = 200;
    private const int FewMembers = 4;

    // A larger value keeps its generated names, and counts as changed when they shift.
    private const int MaxRenamedBytes = 1 << 20;

    private readonly HashSet<string> _numbered;
    private readonly Dictionary<string, string> _bundled = [];
    private readonly string[] _members;
    private readonly string _code;
    private int _activities;

    internal CallKeys(CodeReach reach, CodeBundle bundle)
    {
        Reach = reach;
        IEnumerable<MemberInfo> members = reach.Reached.Select(one => one.Node.Member).OfType<MemberInfo>();
        _numbered = [.. members.SelectMany(GeneratedNames.NumberedIn)];
        CodeReach[] all = reach.UsesPackage && bundle.Findable is { } findable ? [reach, findable] : [reach];
        KeyValuePair<string, string>[] files =
            [.. all.Any(one => one.IsOpaque) ? bundle.Files : reach.DependsOnPackages ? bundle.PackageFiles : []];
        StringBuilder code = new();
        Array.ForEach(all, one => one.Describe(code));
        _code = Shorten(code.AppendJoin('\0', files), DigestLength);
        _members =
        [
            .. all.SelectMany(one => one.Reached).DistinctBy(one => one.Node)
                .Select(one => KeyValuePair.Create(one.Label, $"{one.Node.Digest}"))
                .Concat(files.Select(one => KeyValuePair.Create(CallKey.File + one.Key, one.Value)))
                .Where(one => one.Key.Length > 0).GroupBy(one => NotInName().Replace(one.Key, "_"), one => one.Value)
                .Select(parts => $"{parts.Key}={Shorten(new(string.Concat(parts)), MemberDigestLength)}")
                .Take(ManyMembers),
        ];
    }

    internal CodeReach Reach { get; }

    /// <summary>The key of the next activity.</summary>
    /// <param name="values">All that describes its call, apart from the code.</param>
    /// <param name="functions">The functions that those texts name, in their order.</param>
    internal CallKey Next(IEnumerable<string> values, IEnumerable<MethodInfo> functions) => new(
        Shorten(
            new StringBuilder().AppendJoin('\0', values.Select(WithStableNames))
                .Append('\0').AppendJoin(' ', functions.Select(Reach.NumberOf)),
            DigestLength),
        _code,
        string.Join(' ', _members.Take(_activities++ < DetailedActivities ? ManyMembers : FewMembers)));

    private static string Shorten(StringBuilder text, int length) => $"{CodeNode.DigestOf(text)}"[^length..];

    [GeneratedRegex(@"[^\w.:/-]")]
    private static partial Regex NotInName();

    [GeneratedRegex("""(?<="bundled":")\.swarm-value-[0-9a-f]+""")]
    private static partial Regex Bundled();

    private string WithStableNames(string json) =>
        Bundled().Replace(GeneratedNames.WithoutNumbers(json, _numbered), name => StableNameOf(name.Value));

    private string StableNameOf(string bundled) => _bundled.GetValueOrDefault(bundled) ?? (_bundled[bundled] =
        new FileInfo(GeneratedFiles.PathOf(bundled)!) is { Exists: true, Length: <= MaxRenamedBytes } file
            ? Shorten(new(WithStableNames(File.ReadAllText(file.FullName))), DigestLength) : bundled);
}
