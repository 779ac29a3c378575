namespace Swarm.Model;

/// <summary>
/// What reuse compares in place of a call's description and generated files, which change with every edit of its
/// program (docs/design/programs.md). The SDK computes it.
/// </summary>
/// <remarks>Replay depends on it: a change to what it replaces is a new replicated rule.</remarks>
/// <param name="Values">A digest of the arguments, the captured values and the static data.</param>
/// <param name="Code">A digest of the code that the call can reach.</param>
/// <param name="Members">Some of that code as <c>NAME=DIGEST</c>, with spaces between. Only messages use it.</param>
internal sealed record CallKey(string Values, string Code, string Members)
{
    internal const string Variable = "SWARM_REUSE";

    /// <summary>The start of the name of a bundled value.</summary>
    internal const string ValuePrefix = ".swarm-value-";

    /// <summary>The folder of the assemblies, in the working directory.</summary>
    internal const string CodeFolder = ".swarm-code";

    /// <summary>What precedes the name of the method that has a lambda, among the <see cref="Members"/>.</summary>
    internal const string Lambda = "lambda:";

    /// <summary>What precedes the path of a file of the build there.</summary>
    internal const string File = "file:";

    /// <summary>What messages call one of the <see cref="Members"/>.</summary>
    internal static string Describe(string name) => name switch
    {
        _ when name.StartsWith(Lambda, StringComparison.Ordinal) =>
            $"a lambda in '{Printable.Of(name[Lambda.Length..])}'",
        _ when IsFile(name) => $"the file '{Printable.Of(name[File.Length..])}' of the build",
        _ => $"'{Printable.Of(name)}'",
    };

    internal static bool IsFile(string name) => name.StartsWith(File, StringComparison.Ordinal);

    /// <summary>The key of an activity; null if it has none.</summary>
    internal static CallKey? Of(ActivitySpec spec) =>
        spec.Environment.GetValueOrDefault(Variable)?.Split(' ', 3) is [var values, var code, .. var members]
            ? new(values, code, string.Concat(members)) : null;

    /// <summary>Whether an activity has a key that stands for one of its inputs.</summary>
    internal static bool Replaces(ActivitySpec spec, ActivityInput input) =>
        (RefPath.IsWithin(input.Name, CodeFolder) || input.Name.StartsWith(ValuePrefix, StringComparison.Ordinal))
        && Of(spec) is not null;

    /// <summary>Whether a variable is the key, or one that the key stands for.</summary>
    internal static bool IsGenerated(string variable) => variable is Variable or CallDetails.Variable
        or FunctionCalls.CallVariable or FunctionCalls.ArgumentsVariable or FunctionCalls.CodeVariable;

    /// <summary>An activity that has a key, without that and without all that it stands for.</summary>
    internal static ActivitySpec RestOf(ActivitySpec spec) => spec with
    {
        Environment = spec.Environment.Where(one => !IsGenerated(one.Key)).ToDictionary(StringComparer.Ordinal),
        Inputs = [.. spec.Inputs.Where(input => !Replaces(spec, input))],
    };

    /// <summary>The key with a version of the files that the call opens in place, if there is one.</summary>
    internal CallKey WithOutside(string version) => version is "" ? this : this with { Values = $"{Values}+{version}" };

    /// <summary>The key without that version.</summary>
    internal CallKey WithoutOutside() => this with { Values = Values.Split('+')[0] };

    /// <summary>The names that both keys list with different digests.</summary>
    internal IEnumerable<string> ChangedSince(CallKey earlier)
    {
        string[] before = earlier.Members.Split(' ');
        return Members.Split(' ').Except(before, StringComparer.Ordinal).Select(NameOf)
            .Intersect(before.Select(NameOf), StringComparer.Ordinal);

        static string NameOf(string member) => member.Split('=')[0];
    }

    /// <summary>The value of <see cref="Variable"/>.</summary>
    public override string ToString() => $"{Values} {Code} {Members}".TrimEnd();
}
