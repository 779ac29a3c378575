using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Keeps <see cref="Input.IfCompleted"/> for an input that is only interpolated into a command.</summary>
internal static partial class OptionalMentions
{
    /// <summary>What follows the reference in the text of such an input.</summary>
    internal const string Suffix = ":if-completed";

    [GeneratedRegex(@"(?<reference>activity:///?[A-Za-z0-9%._~-]+(/[A-Za-z0-9%._~@+-]+)*)" + Suffix)]
    private static partial Regex Mention { get; }

    /// <summary>Declares the mentioned inputs that are not declared yet, and leaves plain mentions.</summary>
    internal static ActivitySpec Resolve(ActivitySpec spec)
    {
        if (!spec.Arguments.Concat(spec.Options.Values).Any(text => text.Contains(Suffix, StringComparison.Ordinal)))
        {
            return spec;
        }

        List<ActivityInput> inputs = [.. spec.Inputs];
        HashSet<DataRef> declared = [.. inputs.Where(input => input.IsIfCompleted).Select(input => input.Ref)];
        return spec with
        {
            Arguments = [.. spec.Arguments.Select(Declare)],
            Options = spec.Options.ToDictionary(pair => pair.Key, pair => Declare(pair.Value), StringComparer.Ordinal),
            Inputs = inputs,
        };

        string Declare(string text) => Mention.Replace(text, match =>
        {
            string reference = match.Groups["reference"].Value;
            if (Campaign.Read(reference) is DataRef.Output output && declared.Add(output))
            {
                inputs.Add(new ActivityInput(output, SurvivorExtensions.NameOf(output)) { IsIfCompleted = true });
            }

            return reference;
        });
    }
}
