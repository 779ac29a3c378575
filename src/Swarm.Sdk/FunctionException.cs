namespace Swarm.Sdk;

/// <summary>A future has no value, because its activity or an earlier one did not complete.</summary>
/// <remarks>
/// If a function threw, <see cref="Exception.InnerException"/> is a copy of that exception without its stack trace. It
/// is null if the exception's properties cannot be sent or exceed 1,000 bytes; <see cref="TypeName"/> still names it.
/// </remarks>
public sealed class FunctionException : StepException
{
    internal FunctionException(ErrorCode code, string message, string activity, StatusFacts cause)
        : base(code, message, activity, cause, Functions.Results.ThrownException.Of(cause)) =>
        (TypeName, Location) = (cause.Exception, cause.Exception.Length > 0 ? cause.Location : "");

    /// <summary>The name of the activity that is the cause.</summary>
    public new string Activity => base.Activity;

    /// <summary>The full name of the type of exception that its function threw; empty for any other failure.</summary>
    public string TypeName { get; }

    /// <summary>Where it was thrown, such as <c>campaign.cs:12</c>; empty if that is not known.</summary>
    public string Location { get; }
}
