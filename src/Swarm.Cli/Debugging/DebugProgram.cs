using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Function;
using Swarm.Sdk;

namespace Swarm.Cli.Debugging;

/// <summary>The one program that an activity's plugin would start.</summary>
/// <param name="Words">The program and its arguments; for Python, only the arguments.</param>
/// <param name="Script">The text that follows them as the last argument; null for none.</param>
/// <param name="Variables">Its environment, without the host's variables.</param>
/// <param name="Options">The options that select its software.</param>
/// <param name="Omissions">Warnings about the settings that are not reproduced.</param>
internal sealed record DebugProgram(
    IReadOnlyList<string> Words, string? Script, IReadOnlyDictionary<string, string> Variables,
    IReadOnlyDictionary<string, string> Options, IReadOnlyList<string> Omissions)
{
    /// <summary>Whether it is a C# function, which <c>swarm</c> itself calls.</summary>
    internal bool IsFunction { get; private init; }

    /// <exception cref="FormatException">The activity is not one plain program, or no debugger can attach.</exception>
    internal static DebugProgram Of(ActivitySpec spec, bool waitsForDebugger)
    {
        string name = $"'{Printable.Of(spec.Name, 60)}'";
        bool isFunction = FunctionCalls.IsCall(spec);
        bool isPython = FunctionCalls.IsPython(spec.Arguments);
        if (PlainPrograms.GetRefusalReason(spec) is { } reason)
        {
            throw new FormatException(
                $"{name} cannot be recreated: {reason}. Use 'swarm activity show' and 'swarm activity logs'.");
        }

        if (waitsForDebugger && (!isFunction || isPython))
        {
            throw new FormatException($"{name} is not a C# function. Leave out --wait-for-debugger.");
        }

        Dictionary<string, string> variables = new(spec.Environment);
        Dictionary<string, string> options = new(spec.Options);
        List<string> omissions = [.. DescribeOmissions(spec)];
        if (waitsForDebugger)
        {
            variables[FunctionCalls.DebuggerVariable] = "1";

            // Optimised code hides its variables.
            variables["DOTNET_JITMinOpts"] = "1";
            if (options.Remove(EnvironmentOptions.Image) || options.Remove(CommonOptions.Container))
            {
                omissions.Add("its container is not reproduced, because a debugger could not attach there");
            }
        }

        string? shell = spec.Options.GetValueOrDefault(Placeholders.ShellOption);
        IReadOnlyList<string> words = shell is null ? spec.Arguments : [shell, "-c"];
        if (isPython && spec.Plugin == "python")
        {
            words = [FunctionCalls.PythonHost];
        }
        else if (isFunction)
        {
            words = isPython || EnvironmentOptions.HasContainer(spec) ? BundledRuntime.Resolve(spec.Arguments)
                : [.. SelfExecutable.ManagedPrefix(), FunctionCalls.Verb, spec.Arguments[1]];
        }

        return new DebugProgram(words, shell is null ? null : spec.Arguments[0], variables, options, omissions)
        {
            IsFunction = isFunction,
        };
    }

    private static IEnumerable<string> DescribeOmissions(ActivitySpec spec) =>
        from option in spec.Options.OrderBy(option => option.Key, StringComparer.Ordinal)
        let kind = SettingOf(option.Key)
        where kind is not null
        select $"its {kind} ({Printable.Of(UserPaths.Shown(ExportRedactor.Text(option.Value)), 200)}) "
            + "is not reproduced";

    private static string? SettingOf(string option) => option switch
    {
        CommonOptions.Sandbox => "sandbox",
        "launcher" => "launcher",
        MpiLaunch.Option => "MPI setting",
        _ => null,
    };
}
