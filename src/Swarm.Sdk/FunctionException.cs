using System.Text.RegularExpressions;

namespace Swarm.Sdk;

/// <summary>A future has no value, because its activity or an earlier one did not complete.</summary>
public sealed partial class FunctionException : SwarmException
{
    internal FunctionException(ErrorCode code, string message, string activity, string cause)
        : base(code, message)
    {
        Activity = activity;
        Match thrown = Thrown().Match(cause);
        (TypeName, Location) = (thrown.Groups["type"].Value, thrown.Groups["place"].Value);
    }

    /// <summary>The name of the activity that is the cause.</summary>
    public string Activity { get; }

    /// <summary>The full name of the type of exception that its function threw; empty for any other failure.</summary>
    public string TypeName { get; }

    /// <summary>Where it was thrown, such as <c>campaign.cs:12</c>; empty if that is not known.</summary>
    public string Location { get; }

    [GeneratedRegex(@"\A(?<type>[^\s:]+)(?: in (?<place>.+?:[0-9]+))?: ")]
    private static partial Regex Thrown();
}
