using System.CommandLine;
using Swarm.Sdk.Formats;

namespace Swarm.Cli.Campaign;

/// <summary>The options for replaying a recorded workflow.</summary>
internal sealed class ReplayOptions
{
    /// <summary>Multiplies the recorded times.</summary>
    internal Option<double> TimeScale { get; } = Scale("--time-scale", "times");

    /// <summary>Multiplies the recorded file sizes.</summary>
    internal Option<double> SizeScale { get; } = Scale("--size-scale", "file sizes");

    /// <summary>Leaves out the recorded cores and memory.</summary>
    internal Option<bool> IgnoreNeeds { get; } = new("--ignore-needs")
    {
        Description = "For a WfFormat instance: each task takes one core, whatever cores and memory were recorded",
    };

    internal WfFormatOptions Read(ParseResult parsed) => new()
    {
        TimeScale = parsed.GetValue(TimeScale),
        SizeScale = parsed.GetValue(SizeScale),
        KeepNeeds = !parsed.GetValue(IgnoreNeeds),
    };

    private static Option<double> Scale(string name, string what)
    {
        Option<double> scale = new(name)
        {
            Description = $"For a WfFormat instance: multiplies the recorded {what}",
            HelpName = "FACTOR",
            DefaultValueFactory = _ => 1,
        };
        scale.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !(double.TryParse(token.Value, out double value)
                && value is >= 0 and <= 1e6 && !token.Value.Contains(',')))
            {
                result.AddError($"{name} must be a number from 0 to 1000000, such as 0.01.");
            }
        });
        return scale;
    }
}
