namespace Swarm.Dashboard.Pages;

/// <summary>An error page.</summary>
/// <param name="CanRecover">Whether the browser should keep requesting the page until it is available.</param>
public sealed record Problem(string Title, string Message, bool CanRecover);
