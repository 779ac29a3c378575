using System.Reflection;
using System.Text.Json;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds paths and variables that may mean something else in a function.</summary>
internal static class CallWarnings
{
    private const int MaxLookups = 8;

    /// <summary>The full path of an existing file among the first paths in a value; null if there is none.</summary>
    internal static string? FindPathIn(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = int.MaxValue });
        for (int left = json.IndexOf("\"/"u8) < 0 ? 0 : MaxLookups; left > 0 && reader.Read();)
        {
            if (reader is { TokenType: JsonTokenType.String, ValueSpan: [(byte)'/', ..] })
            {
                left--;
                if (reader.GetString() is var path && File.Exists(path))
                {
                    return path;
                }
            }
        }

        return null;
    }

    internal static IEnumerable<string> For(Campaign campaign)
    {
        Activity[] calls = [.. campaign.Activities.Where(one => one.Draft.Call is not null)];
        (Activity Call, string Text, MemberInfo? Next)[] literals =
        [
            .. from call in calls.DistinctBy(one => one.Draft.Call!.Function.Functions.LastOrDefault())
               let function = call.Draft.Call!.Function
               from method in new CodeReach(
                       new([.. function.Assemblies.Where(CodeBundle.IsOwn)]), function.Functions, [])
                   .Reached.Select(one => one.Node.Member).OfType<MethodBase>()
               from literal in MethodCode.LiteralsOf(method)
               select (call, literal.Text, literal.Next),
        ];
        foreach ((Activity call, string? path) in calls.Select(one => (one, one.Draft.Call!.HostPath))
            .Concat(literals.Select(one => (one.Call, HostPath: IsDataFile(one.Text) ? one.Text : null)))
            .Where(one => one.HostPath is not null).Take(1))
        {
            yield return $"'{Printable.Of(call.Name, 60)}' has '{Printable.Of(path)}' as a string, so the file is not "
                + "sent, and --resume does not notice its changes; pass a UserFile";
        }

        foreach ((Activity call, string name, _) in literals.Where(one =>
            one.Next is { Name: nameof(Environment.GetEnvironmentVariable) } && IsOnlyHere(one.Text, one.Call)).Take(1))
        {
            yield return $"'{Printable.Of(call.Name, 60)}' reads the variable {Printable.Of(name)}, but functions do "
                + "not get the variables of your shell; read it outside the function";
        }
    }

    private static bool IsDataFile(string text) => OutsidePaths.MayBeData(text) && File.Exists(text);

    private static bool IsOnlyHere(string variable, Activity call) =>
        Environment.GetEnvironmentVariable(variable) is not null && !call.Draft.Environment.ContainsKey(variable)
        && variable is not ("PATH" or "HOME" or "USER" or "TZ" or "TMPDIR" or "LANG")
        && !variable.StartsWith("SWARM_", StringComparison.Ordinal)
        && !call.Draft.Options.GetValueOrDefault(EnvironmentOptions.Secrets, "")
            .Contains($"{variable}=", StringComparison.Ordinal);
}
