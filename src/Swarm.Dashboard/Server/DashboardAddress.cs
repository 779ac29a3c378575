using System.Net;

namespace Swarm.Dashboard.Server;

/// <summary>Where the dashboard listens, and where browsers find it.</summary>
/// <param name="Port">0 for a free one.</param>
/// <param name="PublicUrl">Null if the browser connects directly, or through an SSH tunnel.</param>
public sealed record DashboardAddress(IPAddress Address, int Port, PublicUrl? PublicUrl);
