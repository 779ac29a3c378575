using System.Reflection;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Finds what a program names in its code and arguments, and so may use in steps that it has not added yet.
/// </summary>
/// <param name="reach">The code of its entry point.</param>
/// <param name="arguments">Its arguments.</param>
internal sealed class ProgramMentions(CodeReach reach, IEnumerable<string> arguments)
{
    internal IEnumerable<string> Secrets =>
        LiteralsPassedTo(method => method.DeclaringType == typeof(Activity) && method.Name == nameof(Activity.Secret));

    /// <summary>The paths of the user's files, as the program spells them.</summary>
    internal IEnumerable<string> Files =>
        LiteralsPassedTo(method => method.DeclaringType == typeof(UserFile) && method.IsConstructor);

    /// <summary>The paths at agents and the URLs. One that the program computes stands for its folder.</summary>
    internal IEnumerable<string> Data
    {
        get
        {
            FileUse use = new(reach);
            IEnumerable<string> folders = use.Patterns.Select(one => one.Pattern.Split('*')[0])
                .Select(start => start[..(start.LastIndexOf('/') + 1)]);
            return use.Literals.Except(use.Patterns.Select(one => one.Start)).Concat(folders)
                .Concat(arguments.Select(word => word.StartsWith('-') ? word.Split('=', 2)[^1] : word))
                .Select(ReferenceIn).OfType<string>();
        }
    }

    // Only the owner may allow a whole agent or scheme. A password must not get into the log without need.
    private static string? ReferenceIn(string text)
    {
        if (text.Split("://", 2) is not [_, var path] || path.Trim('/') is "" || text.Any(char.IsWhiteSpace))
        {
            return null;
        }

        try
        {
            DataRef data = DataRef.Parse(text.TrimEnd('/'));
            return data is DataRef.At or DataRef.Uri && data.Redacted == $"{data}" ? $"{data}" : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    // A literal or a variable takes one instruction, so this finds the first of such arguments.
    private IEnumerable<string> LiteralsPassedTo(Func<MethodBase, bool> isWanted) => (
        from caller in reach.Reached.Select(reached => reached.Node.Member).OfType<MethodBase>()
        let code = MethodCode.InstructionsOf(caller).Select(one => one.Operand).ToArray()
        from call in code.Index()
        where call.Item is MethodBase method && isWanted(method)
        select code.ElementAtOrDefault(call.Index - ((MethodBase)call.Item).GetParameters().Length)).OfType<string>();
}
