namespace Swarm.Sdk;

/// <summary>
/// The campaign was canceled, or Swarm has refused one of its steps. The program may now add steps that clean up, as in
/// <c>finally</c>, for ten minutes.
/// </summary>
public sealed class CampaignStoppedException : OperationCanceledException
{
    internal CampaignStoppedException(string message)
        : base(message)
    {
    }
}
